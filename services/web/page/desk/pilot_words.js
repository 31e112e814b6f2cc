// The texts of the pilot's view, in English and Japanese.
import {addWords} from "../common/words.js";

addWords({
  pilot_choose: [
    "Which flight do you fly?",
    "飛行するフライトを選んでください",
  ],
  pilot_aircraft: ["Id of the aircraft", "機体ID"],
  pilot_ask_any: ["Ask for the clearance", "許可を要求"],
  pilot_ask_departure: ["Ask to take off", "離陸許可を要求"],
  pilot_ask_arrival: ["Ask to land", "着陸許可を要求"],
  pilot_ask_early: ["Ask to land early", "早着の着陸許可を要求"],
  pilot_land_early: [
    "Your slot has not begun. If the pad is free, this request lets it " +
      "begin now, and the port may charge the added time. Ask only when the aircraft is near.",
    "枠はまだ始まっていません。パッドが空いていれば、この要求で枠が今から始まり、" +
      "追加の時間に料金がかかることがあります。機体が近づいてから要求してください。",
  ],
  pilot_leave: ["Leave now", "今すぐ出発"],
  pilot_sign_leave: [
    "Move the take-off forward to now",
    "離陸を現在時刻に繰り上げる",
  ],
  pilot_sign_leave_effect: [
    "The aircraft may start at once. Its landing slot begins " +
      "earlier by as much, and the ports may charge the added time.",
    "機体はすぐに始動することがあります。着陸の枠も同じだけ早く始まり、" +
      "追加の時間に料金がかかることがあります。",
  ],
  pilot_next_leg: ["Next leg: {0}", "次の区間: {0}"],
  pilot_sign_request: ["Ask the port for a clearance", "ポートに許可を要求"],
  pilot_sign_open: [
    "The port answers when the slot has begun and its pad is ready.",
    "枠が始まり、パッドの準備ができると、ポートが応答します。",
  ],
  pilot_sign_for: ["Reservation {0}. {1}", "予約 {0}。{1}"],
  // the answer
  pilot_not_cleared: ["Not cleared", "許可なし"],
  pilot_may_start: [
    "The aircraft may start. Stay clear",
    "機体始動のおそれ。離れてください",
  ],
  pilot_no_start: [
    "The port will not start the aircraft.",
    "ポートは機体を始動しません。",
  ],
  pilot_in_air: [
    "The ledger has the aircraft in the air.",
    "台帳では機体は飛行中です。",
  ],
  pilot_if_down: [
    "On the ground, the aircraft may start. Stay clear.",
    "地上にある機体は始動するおそれがあります。離れてください。",
  ],
  pilot_start_cleared: [
    "A take-off was cleared. The port has not yet reported that the " +
      "aircraft has stayed.",
    "離陸許可が出ていました。機体が離陸しなかったことを、ポートはまだ報告していません。",
  ],
  pilot_start_signed: [
    "A request from this browser may still reach the ledger.",
    "このブラウザーからの要求が、まだ台帳に届く可能性があります。",
  ],
  pilot_start_restarted: [
    "The server has restarted. For up to 6 minutes, it cannot " +
      "exclude an earlier clearance. You can ask as usual.",
    "サーバーが再起動しました。最長6分間は、以前の離陸許可が残っている可能性があります。要求は通常どおり行えます。",
  ],
  pilot_start_other: [
    "Another request can start it. {0}.",
    "別の要求により始動することがあります。{0}。",
  ],
  pilot_cleared_1: ["Cleared to take off", "離陸許可"],
  pilot_cleared_2: ["Cleared to land", "着陸許可"],
  pilot_clearance: [
    "{0} at {1}, pad {2}, until {3} ({4})",
    "機体 {0}、{1} パッド {2}、{3}({4})まで",
  ],
  pilot_late: [
    "Too late to begin the movement.",
    "今から動き始めないでください。",
  ],
  pilot_qr: ["The clearance as a QR code", "許可のQRコード"],
  pilot_copy: ["Copy as text", "テキストをコピー"],
  pilot_save: ["Save the file", "ファイルを保存"],
  pilot_check: ["Open the checker", "確認ページを開く"],
  // why the page cannot know
  pilot_why_unheard: [
    "No answer from the server in the last 3 seconds.",
    "この3秒間、サーバーから応答がありません。",
  ],
  pilot_why_unconfirmed: [
    "Waiting for a majority of the nodes.",
    "過半数のノードの確認を待っています。",
  ],
  pilot_why_cut_off: [
    "No majority of the nodes confirms that the server is up to date.",
    "サーバーの情報が最新であることを、過半数のノードが確認していません。",
  ],
  pilot_why_clock: [
    "This device's clock and the server's differ by {0}. Set " +
      "the clock to automatic.",
    "この端末とサーバーの時計が{0}ずれています。時刻を自動設定にしてください。",
  ],
  pilot_why_unknown: [
    "The server has no such reservation. It may have ended.",
    "サーバーにこの予約がありません。終了した可能性があります。",
  ],
  pilot_why_not_own: [
    "This reservation belongs to another operator.",
    "この予約は他の運航者のものです。",
  ],
  pilot_why_checking: [
    "Verifying the port's answer…",
    "ポートの応答を検証しています…",
  ],
  pilot_why_unproved: [
    "The server has no valid proof of a clearance for your " +
      "request. Do not move.",
    "あなたの要求に対する許可の有効な証明がありません。動かないでください。",
  ],
  pilot_why_over: [
    "This clearance is over. Do not use it.",
    "この許可は終了しました。使用しないでください。",
  ],
  pilot_why_other_request: [
    "The ledger's clearance does not answer this " +
      "browser's latest request. Use the device that asked, or wait until it ends.",
    "台帳の許可は、このブラウザーの最新の要求に対するものではありません。" +
      "要求した端末を使うか、許可の終了を待ってください。",
  ],
  // why there is no request
  pilot_why_unasked: [
    "A reservation is no clearance. Ask for one when you are ready.",
    "予約は許可ではありません。準備ができたら許可を要求してください。",
  ],
  pilot_why_ask_again: [
    "No request is open. Ask again.",
    "有効な要求がありません。もう一度要求してください。",
  ],
  pilot_why_other_asked: [
    "Another device has asked. Ask here to get the answer here.",
    "別の端末から要求されています。この端末で許可を受けるには、ここで要求してください。",
  ],
  pilot_why_refused: [
    "Your request was refused. {0}.",
    "要求は拒否されました。{0}",
  ],
  pilot_why_revoked: ["The clearance is revoked.", "許可は取り消されました。"],
  pilot_why_expired: [
    "The clearance has expired.",
    "許可の有効時間が過ぎました。",
  ],
  pilot_why_aborted: [
    "The take-off was aborted. You keep the slot.",
    "離陸は中止されました。枠はそのまま使えます。",
  ],
  pilot_why_stayed: [
    "The clearance is over, and the port has measured the aircraft on its pad.",
    "許可は終了し、ポートは機体がパッド上にあることを確認しました。",
  ],
  pilot_why_lapsed: [
    "Your request did not reach the ledger in time, and has expired. Ask again.",
    "要求は時間内に台帳に届かず、失効しました。もう一度要求してください。",
  ],
  pilot_why_moved: [
    "The request ended because the slot was moved. Ask again.",
    "枠が変更されたため、要求は終了しました。もう一度要求してください。",
  ],
  pilot_why_changed: [
    "The reservation has changed, and its request has ended. Ask again.",
    "予約が変更され、要求は終了しました。もう一度要求してください。",
  ],
  pilot_why_voided: [
    "The request ended because the aircraft was cleared to take off, took " +
      "off or landed after it. Ask again.",
    "要求の後に離陸許可、離陸または着陸があったため、要求は終了しました。もう一度要求してください。",
  ],
  pilot_why_no_early_landing: [
    "You cannot leave now, because the landing slot cannot begin " +
      "earlier. Wait for your slot, or move the flight.",
    "着陸の枠を繰り上げられないため、今は出発できません。枠の開始を待つか、フライトを変更してください。",
  ],
  // why no answer comes
  pilot_why_in_doubt: [
    "Your request may still reach the ledger.",
    "要求がまだ台帳に届く可能性があります。",
  ],
  pilot_why_still_open: [
    "Your request is still open on the ledger.",
    "要求は台帳上でまだ有効です。",
  ],
  pilot_why_stranded: [
    "The landing after this take-off was taken away. The port clears " +
      "the take-off once you book another landing.",
    "この離陸に続く着陸が取り消されました。別の着陸を予約すると、離陸が許可されます。",
  ],
  pilot_why_not_free: [
    "The pad was not available for an early landing. Ask again, or wait " +
      "for your slot: {0}.",
    "パッドを早着に使用できませんでした。もう一度要求するか、枠の開始({0})を待ってください。",
  ],
  pilot_why_sending: ["Your request is on its way…", "要求を送信しています…"],
  pilot_why_asked: [
    "You have asked. The port checks its pad…",
    "要求しました。ポートがパッドを確認しています…",
  ],
  pilot_why_early: [
    "You have asked. The port answers when your slot begins: {0}.",
    "要求しました。枠の開始({0})後にポートが応答します。",
  ],
  pilot_begins: ["in {0}", "あと {0}"],
  pilot_why_not_left: ["The take-off comes first.", "先に離陸が必要です。"],
  pilot_why_unusable: [
    "{0}, pad {1} cannot be used now: {2}",
    "{0} パッド {1} は現在使用できません: {2}",
  ],
  pilot_why_blocked: [
    "{0}, pad {1} is blocked until it is measured empty.",
    "{0} パッド {1} は、空であると確認されるまで使用できません。",
  ],
  pilot_why_closed: [
    "{0}, pad {1} is closed.",
    "{0} パッド {1} は閉鎖中です。",
  ],
  pilot_why_port_refused: [
    "The ledger has refused the port's clearance. {0}",
    "ポートの許可が台帳に拒否されました。{0}",
  ],
  pilot_why_silent: [
    "The port does not answer. Its pad may not be ready, or its " +
      "controller is down. Your request stays open; call the port.",
    "ポートから応答がありません。パッドの準備ができていないか、管制が停止しています。" +
      "要求は有効なままです。ポートに連絡してください。",
  ],
  // other states
  pilot_is_held: [
    "The reservation is only held. Confirm it in My flights.",
    "仮予約の状態です。フライト一覧で確定してください。",
  ],
  pilot_is_waitlisted: [
    "You are on the waiting list, and have no pad.",
    "キャンセル待ちのため、パッドはまだありません。",
  ],
  pilot_is_occupied: [
    "The aircraft has landed, so its clearance is used.",
    "着陸しました。許可は使用済みです。",
  ],
  pilot_is_parked: [
    "The aircraft is parked at {0}, pad {1}.",
    "機体は {0} パッド {1} に駐機中です。",
  ],
  pilot_is_overstay: [
    "Your slot is over, and the aircraft is still on the pad.",
    "枠の時間が過ぎましたが、機体がまだパッド上にあります。",
  ],
  pilot_is_contingent: [
    "This flight is not as planned, and the ledger gives it no " +
      "clearance. Its place is {0}, pad {1}, until {2}. Follow the port's orders.",
    "非常時のため、台帳は許可を出しません。着陸場所は {0} パッド {1}({2} まで)です。" +
      "ポートの指示に従ってください。",
  ],
  pilot_is_released: [
    "This part of the flight is done.",
    "この区間は完了しました。",
  ],
  pilot_is_ended: ["The reservation has ended.", "予約は終了しています。"],
  // abort, and the end of a flight
  pilot_abort: ["Abort the take-off", "離陸を中止"],
  pilot_aborting: ["The abort is on its way…", "離陸中止を送信しています…"],
  pilot_done_abort_take_off: [
    "The abort is on the ledger.",
    "離陸中止を台帳に記録しました。",
  ],
  pilot_abort_late: [
    "Too late to abort: the aircraft has taken off, or its slot has ended.",
    "中止できませんでした。機体は離陸済みか、枠が終了しています。",
  ],
  pilot_abort_left: [
    "The abort came too late: the aircraft has taken off. It keeps its landing.",
    "中止は間に合わず、機体は離陸しました。着陸の枠は維持されています。",
  ],
  pilot_grounded: [
    "No emergency is recorded, because the aircraft does not fly.",
    "機体は飛行していないため、緊急事態は記録されていません。",
  ],
  pilot_stop: ["Stop the take-off…", "離陸を止める…"],
  pilot_do_stop: [
    "Yes, stop and give up the flight",
    "離陸を止めてフライトを取りやめる",
  ],
  pilot_no_abort: [
    "This ledger (protocol version 1) cannot abort a take-off. Before the " +
      "clearance, this cancels the flight. After it, this declares an emergency.",
    "この台帳(プロトコルバージョン1)には離陸中止がありません。" +
      "許可の前ならフライトをキャンセルし、許可の後なら緊急事態を宣言します。",
  ],
  pilot_done_cancel: [
    "The flight is cancelled.",
    "フライトをキャンセルしました。",
  ],
  pilot_end: ["Landed elsewhere: end the flight…", "場外に着陸: 飛行を終了…"],
  pilot_do_end: ["Yes, it is on the ground", "着陸済みのため終了する"],
  pilot_sign_end: [
    "End the flight: the aircraft has landed elsewhere",
    "場外着陸のため飛行を終了する",
  ],
  pilot_sign_end_effect: [
    "The aircraft loses its landing slot, so never sign this while " +
      "it flies. You pay as for a cancellation.",
    "着陸の枠がなくなります。飛行中は絶対に署名しないでください。料金はキャンセルと同じです。",
  ],
  pilot_done_end_flight: [
    "The flight has ended, and its landing slot is free.",
    "飛行を終了し、着陸の枠を解放しました。",
  ],
  // go-around and emergency
  pilot_around: ["Go around", "着陸復行"],
  pilot_emergency: ["Emergency", "緊急事態"],
  pilot_do_around: ["Yes, go around", "着陸復行する"],
  pilot_do_emergency: ["Yes, declare an emergency", "緊急事態を宣言する"],
  pilot_back: ["Back", "戻る"],
  pilot_sign_around: ["Break off the landing", "着陸を中止する"],
  pilot_sign_window: [
    "New slot: {0}, pad {1}, {2}.",
    "新しい枠: {0} パッド {1}、{2}。",
  ],
  pilot_sign_fallback: [
    "Without a free slot, you get your alternate, or the port decides.",
    "枠が取れない場合は、代替地になるか、ポートが判断します。",
  ],
  pilot_sign_no_more: [
    "You pay no more than your booking permits.",
    "予約時に署名した上限を超える料金はかかりません。",
  ],
  pilot_sign_emergency: ["Declare an emergency", "緊急事態を宣言する"],
  pilot_sign_own_pad: [
    "The aircraft gets its reserved pad for 15 minutes, before all others.",
    "予約したパッドを15分間、最優先で確保します。",
  ],
  pilot_sign_pad: [
    "The aircraft gets {0}, pad {1}, for 15 minutes, before all others.",
    "{0} パッド {1} を15分間、最優先で確保します。",
  ],
  pilot_unsent: [
    "The ledger has not answered. The desk tries for 2 minutes. Call the port now.",
    "台帳から応答がありません。2分間、再送を続けます。すぐにポートに連絡してください。",
  ],
  pilot_done_emergency: [
    "The emergency is on the ledger. You have {0}, pad {1}: {2}.",
    "緊急事態を台帳に記録しました。{0} パッド {1} を確保しています: {2}。",
  ],
  pilot_done_around: [
    "Go around. Your new slot is {0}, pad {1}: {2}. Ask to land again.",
    "着陸復行してください。新しい枠は {0} パッド {1}、{2} です。改めて着陸許可を要求してください。",
  ],
  pilot_done_no_window: [
    "Go around. No slot is free at {0}. Call the port, or " +
      "declare an emergency.",
    "着陸復行してください。{0} に空き枠がありません。ポートに連絡するか、緊急事態を宣言してください。",
  ],
});
