// The texts of the dispatcher's view, in English and Japanese.
import {addWords} from "../common/words.js";

addWords({
  // where
  book_where: ["Where", "場所"],
  book_flight: ["Flight", "フライト"],
  book_slot: ["Single slot", "1枠のみ"],
  book_stop_0: ["Port", "ポート"],
  book_stop_1: ["From", "出発"],
  book_stop_2: ["To", "到着"],
  book_swap: ["Swap the ports", "出発と到着を入れ替える"],
  book_choose_0: [
    "Choose the port by name or on the map.",
    "ポートを名前か地図で選んでください。",
  ],
  book_choose_1: [
    "Choose the port of the take-off by name or on the map.",
    "出発ポートを名前か地図で選んでください。",
  ],
  book_choose_2: [
    "Choose the port of the landing by name or on the map.",
    "到着ポートを名前か地図で選んでください。",
  ],
  // when
  book_when: ["When, in the port's time", "日時(ポートの現地時刻)"],
  book_soonest: ["As soon as possible", "最短"],
  book_zoom: ["Show one hour", "1時間を拡大"],
  book_date: ["Day", "日付"],
  book_start: ["Start", "開始"],
  book_travel: ["Flight, min", "飛行時間(分)"],
  book_length: ["Slot, min", "枠の長さ(分)"],
  book_any_pad: ["Any pad", "パッド指定なし"],
  book_pad_at: ["Pad at {0}", "{0} のパッド"],
  book_pad_named: ["Pad {0}", "パッド {0}"],
  book_picture: [
    "The times of the pads at {0}. A list follows.",
    "{0} の各パッドの予定です。続いて一覧があります。",
  ],
  book_free_times: ["Free times at {0}", "{0} の空き時間"],
  book_reason: ["Not {0}: {1}", "{0} は予約不可: {1}"],
  book_none_free: ["No time is free.", "空きはありません。"],
  book_free: ["free", "空き"],
  book_taken: ["taken", "予約済み"],
  book_own: ["yours", "自分の予約"],
  book_forbidden: ["forbidden or closed", "予約不可・閉鎖"],
  book_offered: ["this booking", "今回の予約"],
  book_gone: ["past, or too soon", "過去または直前"],
  book_buffer: ["too near to another movement", "他の離着陸との間隔"],
  book_not_loaded: [
    "too many reservations to show",
    "予約が多く表示できません",
  ],
  // the offer
  book_offer: ["Your booking", "予約内容"],
  book_incomplete: [
    "Choose the ports and an aircraft.",
    "ポートと機体を指定してください。",
  ],
  book_searching: ["Looking for a free time…", "空き時間を探しています…"],
  book_nothing: [
    "The search has found no free time. Try another day or pad, or a " +
      "shorter slot.",
    "空き時間が見つかりません。別の日やパッド、より短い枠を試してください。",
  ],
  book_no_charge: ["free of charge", "無料"],
  book_sign: ["Sign and book", "署名して予約"],
  book_sign_next: [
    "Sign and book this next free time",
    "次の空き時間で署名して予約",
  ],
  book_sign_price: ["Sign and book at this price", "この料金で署名して予約"],
  book_show_next: [
    "Take the next free slot: {0}, pad {1}",
    "次の空き枠にする: {0}、パッド {1}",
  ],
  book_show_price: ["Take the new price", "新しい料金にする"],
  // obstacles
  book_impossible: [
    "Not possible as you wish",
    "ご希望の内容では予約できません",
  ],
  book_refused: [
    "Refused in block {0}. Nothing is booked.",
    "ブロック {0} で拒否されました。予約はされていません。",
  ],
  book_conflict: [
    "{0} has {1}, pad {2}: {3}",
    "{0} が {1} パッド {2} を予約済み: {3}",
  ],
  book_conflict_own: [
    "You have {1}, pad {2}, already: {3}",
    "{1} パッド {2} はすでに自分で予約済み: {3}",
  ],
  book_somebody: ["Somebody", "他の運航者"],
  book_rule: ["The rule of {0} says: {1}", "{0} の規則: {1}"],
  book_new_price: [
    "The price at {0} is {1} now.",
    "{0} の現在の料金は {1} です。",
  ],
  book_quota: [
    "You may reserve {0} pad-hours, and have {1}.",
    "予約できるのは {0} パッド時間までで、{1} を使用中です。",
  ],
  // the booking
  book_reserved: ["Reserved", "予約しました"],
  book_held: ["Held: confirm it", "仮予約: 確定が必要です"],
  book_leg_0: ["Slot", "枠"],
  book_leg_1: ["Take-off", "離陸"],
  book_leg_2: ["Landing", "着陸"],
  book_leg_stop: ["Turnaround", "駐機"],
  book_to_pilot: ["Get the clearance", "許可を受ける"],
  book_again: ["Book another", "続けて予約"],
});
