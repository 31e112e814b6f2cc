// The texts about an aircraft's stops, in English and Japanese.
import {addWords} from "../common/words.js";

addWords({
  stop_carried: [
    "The aircraft is carried away before and after this flight: hold no pad",
    "このフライトの前後は機体を人が運ぶ(パッドを確保しない)",
  ],
  stop_held_0: [
    "Turnaround before this flight: {0}, pad {1}, will be held: {2}.",
    "このフライト前の駐機: {0} パッド {1} を確保します({2})。",
  ],
  stop_held_1: [
    "Turnaround after this flight: {0}, pad {1}, will be held: {2}.",
    "このフライト後の駐機: {0} パッド {1} を確保します({2})。",
  ],
  stop_returned: [
    "You give back {0}, pad {1}: {2}.",
    "{0} パッド {1} を返却します({2})。",
  ],
  stop_parked: [
    "The aircraft is parked at {0}, pad {1}.",
    "機体は {0} パッド {1} に駐機中です。",
  ],
  stop_long: [
    "{0}, pad {1}, is not held: the stop is longer than 24 hours. Carry the " +
      "aircraft away, unless this is its home dock.",
    "駐機が24時間を超えるため、{0} パッド {1} は確保されません。ホームドック以外では機体を運び出してください。",
  ],
  stop_irregular: [
    "{0}, pad {1}, is not held: the aircraft is on it without a regular " +
      "slot. Leave soon, or call the port.",
    "機体が正規の枠なしで駐機しているため、{0} パッド {1} は確保されません。早めに出発するか、ポートに連絡してください。",
  ],
  stop_airborne: [
    "{0}, pad {1}, is not held: the aircraft is in the air. To hold it, use " +
      "Move on the next leg after the landing.",
    "機体が飛行中のため、{0} パッド {1} は確保されません。着陸後に次の区間を変更すると確保できます。",
  ],
  stop_apart_0: [
    "The aircraft lands at {0}, pad {1}, before this flight: {2}.",
    "機体はこのフライトの前に {0} パッド {1} に着陸します({2})。",
  ],
  stop_apart_1: [
    "The aircraft's next leg starts elsewhere: {0}, pad {1}, {2}.",
    "機体の次の区間は別の場所から出発します: {0} パッド {1}({2})。",
  ],
  stop_orphan: [
    "Check that the aircraft still gets to its take-off at {0}, pad {1}: {2}.",
    "機体が {0} パッド {1} の離陸({2})に間に合うか確認してください。",
  ],
  stop_unused: [
    "The pad is still booked for a turnaround, at its price, but no next leg starts " +
      "there. Book one, or give the time back with Shorten while the aircraft is on the ground.",
    "パッドは駐機用に確保されたまま(料金の対象)ですが、そこから出発する次の区間がありません。次の区間を予約するか、機体が地上にある間に短縮して返却してください。",
  ],
  stop_elsewhere: [
    "Choose that place, book the leg between first, or say that the " +
      "aircraft is carried away.",
    "その場所を選ぶか、間の区間を先に予約するか、機体を人が運ぶことを指定してください。",
  ],
  stop_refused: [
    "The pad at {0} cannot be held for the turnaround. Shorten the stop, or " +
      "say that the aircraft is carried away.",
    "{0} のパッドを駐機用に確保できません。駐機を短くするか、機体を人が運ぶことを指定してください。",
  ],
  stop_move: [
    "Land and take off on pad {1} at {0}",
    "{0} ではパッド {1} で着陸・離陸する",
  ],
  stop_changed: [
    "The aircraft's other flights have changed.",
    "この機体の他のフライトが変更されました。",
  ],
  stop_sign: ["Turnaround at {0}, pad {1}: {2}", "{0} パッド {1} で駐機: {2}"],
  stop_sign_extend: [
    "The landing {0} lasts until then.",
    "着陸 {0} をこの時刻まで延長します。",
  ],
});
