// The texts of "My flights", in English and Japanese.
import {addWords} from "../common/words.js";

addWords({
  // the list
  flights_title_live: ["My flights", "予約中のフライト"],
  flights_title_ended: ["Recently ended", "最近終了したフライト"],
  flights_ended_note: [
    "As the server reports them. The flight log has all.",
    "サーバーの報告による表示です。すべての記録は飛行記録にあります。",
  ],
  flights_loading: ["Loading…", "読み込んでいます…"],
  flights_none: ["You have no flight.", "予約中のフライトはありません。"],
  flights_book: ["Book one.", "予約する"],
  flights_more: ["Show more ({0} left)", "さらに表示(残り{0}件)"],
  flights_too_many: [
    "You have more reservations than this page can keep, so " +
      "some are missing here. The flight log has all.",
    "予約が多すぎるため、一部は表示されません。すべての記録は飛行記録にあります。",
  ],
  flights_any: ["Slot", "使用枠"],
  flights_departure: ["Take-off", "離陸"],
  flights_arrival: ["Landing", "着陸"],
  flights_place: ["{0}, pad {1}", "{0} パッド {1}"],
  flights_leg: ["{0} at {1}, pad {2}: {3}", "{1} パッド {2} の{0}: {3}"],
  flights_sentence: ["{0}.", "{0}。"],
  flights_free: ["free", "無料"],
  flights_unproved: ["{0} (not verified)", "{0}(未検証)"],
  flights_why_unverified: [
    "The server lists this, but has no block that proves " +
      "this time and pad. That is usual after a waiting list, a diversion, an early start or a " +
      "new key, and for old blocks.",
    "サーバーの一覧にはありますが、この時刻とパッドを証明するブロックがありません。" +
      "キャンセル待ちからの繰り上げ、代替地への変更、早発、鍵の交換の後や、古いブロックでは" +
      "通常のことです。",
  ],
  flights_hold: [
    "Confirm it before {0}, or it ends.",
    "{0} までに確定しないと失効します。",
  ],
  flights_stranded: [
    "The landing after this take-off was taken away. Book " +
      "another one before you fly.",
    "この離陸に続く着陸が取り消されました。飛行の前に別の着陸を予約してください。",
  ],
  flights_asked_start: [
    "A request to take off is open since {0}. The aircraft may start.",
    "{0} から離陸許可を要求中です。機体が始動するおそれがあります。",
  ],
  flights_asked_land: [
    "A request to land is open since {0}.",
    "{0} から着陸許可を要求中です。",
  ],
  flights_unreported: [
    "The port has not reported the outcome of the take-off. The aircraft " +
      "may start, or be in the air.",
    "ポートは離陸の結果をまだ報告していません。機体は始動するか、飛行中の可能性があります。",
  ],
  // states
  flights_is_parked: ["parked", "駐機中"],
  flights_is_checking: ["verifying…", "検証中…"],
  flights_is_unverified: ["not verified", "未検証"],
  flights_is_confirmed: ["reserved", "予約済み"],
  flights_is_held: ["held", "仮予約"],
  flights_is_waitlisted: ["on the waiting list", "キャンセル待ち"],
  flights_is_under_way: ["under way", "運航中"],
  flights_is_occupied: ["on the pad", "パッド使用中"],
  flights_is_overstay: ["overstays", "超過使用"],
  flights_is_contingent: ["not as planned", "非常時"],
  flights_is_released: ["done", "完了"],
  flights_is_cancelled: ["cancelled", "キャンセル済み"],
  flights_is_ended: ["ended, not verified", "終了(未検証)"],
  flights_is_expired: ["expired", "失効"],
  flights_is_no_show: ["not used", "未使用"],
  flights_is_preempted: ["displaced", "優先便により取消"],
  flights_is_revoked: ["revoked", "取消"],
  // setbacks
  flights_lost_preempted: [
    "Displaced by a flight of higher priority. Book " + "another time.",
    "優先度の高いフライトにより取り消されました。別の時間を予約してください。",
  ],
  flights_lost_closed: [
    "Revoked, because a pad was closed. Book another time or pad.",
    "パッドの閉鎖により取り消されました。別の時間かパッドを予約してください。",
  ],
  flights_lost_revoked: [
    "Revoked by the port or the authority.",
    "ポートまたは管理機関により取り消されました。",
  ],
  flights_lost_terminated: [
    "Ended by the authority.",
    "管理機関により終了されました。",
  ],
  flights_lost_cancelled: [
    "Ended, and not by you. Ask the authority why.",
    "あなた以外の操作により終了しました。理由は管理機関に確認してください。",
  ],
  flights_lost_expired: [
    "Expired before it was confirmed or used.",
    "確定または使用される前に失効しました。",
  ],
  flights_lost_no_show: [
    "Ended, because it was not used in time.",
    "時間内に使用されなかったため終了しました。",
  ],
  flights_lost_moved: [
    "Moved to {0}, pad {1}: {2}.",
    "{0} パッド {1} に変更されました: {2}。",
  ],
  flights_lost_withdrawn: [
    "The clearance at {0} is revoked. Do not use it.",
    "{0} の許可は取り消されました。使用しないでください。",
  ],
  flights_lost_contingent: [
    "It has no regular slot at {0} any more. Call the port.",
    "{0} の通常の枠がなくなりました。ポートに連絡してください。",
  ],
  flights_lost_unblocked: [
    "{0} no longer keeps its pad free for this aircraft. " + "Call the port.",
    "{0} はこの機体のためのパッド確保を終了しました。ポートに連絡してください。",
  ],
  flights_lost_changed: [
    "The port or the authority has changed it.",
    "ポートまたは管理機関により変更されました。",
  ],
  flights_lost_unlisted: [
    "The server lists this flight no more, and does not " +
      "say why. See the flight log.",
    "このフライトはサーバーの一覧からなくなりました。理由は飛行記録で確認してください。",
  ],
  flights_lost_more: [
    "More flights are lost or changed ({0}). See My flights.",
    "ほかにも{0}件のフライトが取り消しまたは変更されました。フライト一覧を確認してください。",
  ],
  // changes
  flights_fly: ["Fly", "飛行する"],
  flights_move: ["Move", "変更"],
  flights_shorten: ["Shorten", "短縮"],
  flights_cancel: ["Cancel", "キャンセル"],
  flights_confirm: ["Confirm", "確定"],
  flights_date: ["Day", "日付"],
  flights_time: ["Start at {0} ({1})", "{0} の開始時刻({1})"],
  flights_pad: ["Pad at {0}", "{0} のパッド"],
  flights_minutes: ["Minutes at {0} (now {1})", "{0} の使用時間(分、現在 {1})"],
  flights_choose_move: [
    "Choose another time or pad. A landing moves with its take-off.",
    "別の時刻かパッドを選んでください。着陸は離陸と一緒に移動します。",
  ],
  flights_choose_shorten: [
    "Enter fewer minutes.",
    "現在より短い時間を入力してください。",
  ],
  flights_trying: ["Asking for the price…", "料金を確認しています…"],
  flights_fee: [
    "If you cancel now, you still pay {0}, says the server. The fee " +
      "grows with time.",
    "サーバーによれば、今キャンセルすると {0} かかります。料金は時間とともに増えます。",
  ],
  flights_no_fee: [
    "Cancelling now is free, says the server.",
    "サーバーによれば、今キャンセルしても料金はかかりません。",
  ],
  flights_forfeit: [
    "It is too late to give the old time back for free: you also " +
      "pay {0} for it, says the server.",
    "無料で変更できる期限を過ぎています。サーバーによれば、元の時間に対して別途 {0} かかります。",
  ],
  flights_new_price: ["Show the new price", "新しい料金を表示"],
  flights_sign_fee: [
    "After the port's notice, time that you give back is paid, up to the " +
      "price that you have signed.",
    "ポートの期限を過ぎて返却した時間には、署名済みの料金を上限として料金がかかります。",
  ],
  flights_unchanged: [
    "The flight is as before.",
    "フライトは変更されていません。",
  ],
  flights_sign_amend: [
    "This replaces the time and pad of reservation {0}.",
    "予約 {0} の時刻とパッドをこの内容に変更します。",
  ],
  flights_sign_unproved: [
    "No block proves that this is that reservation: compare its id.",
    "この予約の内容を証明するブロックがありません。予約 ID を確認してください。",
  ],
  flights_sign_cancel: [
    "Cancel reservation {0}, and its other half if it is a flight",
    "予約 {0} をキャンセル(フライトの場合は離陸と着陸の両方)",
  ],
  flights_sign_confirm: [
    "Confirm reservation {0}, and its other half if it is a flight",
    "予約 {0} を確定(フライトの場合は離陸と着陸の両方)",
  ],
  flights_sign_split: [
    "Part take-off and landing for this move",
    "この変更のため、離陸と着陸を一時的に分ける",
  ],
  flights_sign_join: ["Make them one flight again", "再び1つのフライトにする"],
  flights_do_move: ["Sign and move", "署名して変更"],
  flights_do_shorten: ["Sign and shorten", "署名して短縮"],
  flights_do_cancel: ["Sign and cancel", "署名してキャンセル"],
  flights_do_confirm: ["Sign and confirm", "署名して確定"],
  flights_done_move: [
    "{0} is moved. This browser has verified block {1}.",
    "{0} を変更しました。ブロック {1} をこのブラウザーで検証済みです。",
  ],
  flights_done_shorten: [
    "{0} is shortened. This browser has verified block {1}.",
    "{0} を短縮しました。ブロック {1} をこのブラウザーで検証済みです。",
  ],
  flights_done_cancel: [
    "{0} is cancelled. This browser has verified block {1}.",
    "{0} をキャンセルしました。ブロック {1} をこのブラウザーで検証済みです。",
  ],
  flights_done_confirm: [
    "{0} is confirmed. This browser has verified block {1}.",
    "{0} を確定しました。ブロック {1} をこのブラウザーで検証済みです。",
  ],
  // obstacles
  flights_in_way: [
    "In the way: {0}, pad {1}, {2}",
    "重なる予約: {0}、パッド {1}、{2}",
  ],
  flights_somebody: ["another operator", "他の運航者"],
  flights_next_free: [
    "Next free at {0}: pad {1}, {2}",
    "{0} の次の空き: パッド {1}、{2}",
  ],
  // files
  flights_files: ["Files and calendar", "ファイルとカレンダー"],
  flights_feed: [
    "Subscribe to this address in your calendar",
    "このアドレスをカレンダーに登録してください",
  ],
  flights_copy: ["Copy", "コピー"],
  flights_calendar: ["Download (iCalendar)", "ダウンロード(iCalendar)"],
});
