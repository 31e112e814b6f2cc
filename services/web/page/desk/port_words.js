// The texts of the port owner's view.
import {addWords} from "../common/words.js";

addWords({
  port_tabs: ["Parts of the port's view", "ポート画面の切り替え"],
  port_tab_day: ["Day and pads", "発着とパッド"],
  port_tab_policy: ["Hours and prices", "運用時間と料金"],
  port_none: [
    "The key of {0} controls no port. Ask the authority.",
    "{0} の鍵が管理するポートはありません。管理機関にお問い合わせください。",
  ],
  port_old: ["What you see may be old.", "表示は古い可能性があります。"],
  port_hidden: [
    "A text has an invisible character. Type it again.",
    "見えない文字が含まれています。入力し直してください。",
  ],
  port_cancel: ["Discard", "やめる"],
  port_all: ["All", "すべて"],

  // parts of sentences
  port_comma: [", ", "、"],
  port_quoted: ["“{0}”", "「{0}」"],
  port_pad: ["Pad {0}", "パッド {0}"],
  port_one_pad: ["pad {1} of {0}", "{0} のパッド {1}"],
  port_all_pads: ["all pads of {0}", "{0} の全パッド"],
  port_from_now: ["from now", "今から"],
  port_from: ["from {0}", "{0} から"],
  port_until: ["{0} until {1}", "{0} {1} まで"],
  port_no_end: ["{0} until further notice", "{0}無期限"],
  port_day_Mo: ["Mon", "月"],
  port_day_Tu: ["Tue", "火"],
  port_day_We: ["Wed", "水"],
  port_day_Th: ["Thu", "木"],
  port_day_Fr: ["Fri", "金"],
  port_day_Sa: ["Sat", "土"],
  port_day_Su: ["Sun", "日"],
  port_day_PH: ["Holidays", "祝休日"],
  port_days: ["{0} to {1}", "{0}〜{1}"],
  port_dawn: ["dawn", "夜明け"],
  port_sunrise: ["sunrise", "日の出"],
  port_sunset: ["sunset", "日の入り"],
  port_dusk: ["dusk", "日暮れ"],
  port_span: ["{0} to {1}", "{0}〜{1}"],
  port_span_night: ["{0} to {1} of the next day", "{0}〜翌日の{1}"],

  // the day
  port_movements: ["Movements on {0} ({1})", "{0} の発着({1})"],
  port_date: ["Day", "日付"],
  port_day_before: ["Day before", "前日"],
  port_today: ["Today", "今日"],
  port_day_after: ["Day after", "翌日"],
  port_with_ended: ["Also those that have ended", "終了した予約も表示"],
  port_time: ["Time", "時刻"],
  port_operator: ["Operator, aircraft", "運航者・機体"],
  port_state: ["State", "状態"],
  port_movement_any: ["take-off or landing", "離陸または着陸"],
  port_movement_departure: ["take-off", "離陸"],
  port_movement_arrival: ["landing", "着陸"],
  port_airborne: ["may be in the air", "飛行中の可能性あり"],
  port_asked_start: [
    "asked to take off at {0}: may start",
    "{0} に離陸要求: 始動のおそれ",
  ],
  port_asked_land: ["asked to land at {0}", "{0} に着陸要求"],
  port_may_start: ["may start", "始動のおそれ"],
  port_state_held: ["held", "仮予約"],
  port_state_confirmed: ["reserved", "予約済み"],
  port_state_cleared: ["cleared", "許可済み"],
  port_state_occupied: ["on the pad", "パッド使用中"],
  port_state_parked: ["parked", "駐機中"],
  port_state_overstay: ["overstays", "超過使用"],
  port_state_contingent: ["emergency", "緊急"],
  port_state_released: ["done", "完了"],
  port_state_no_show: ["no-show", "不使用"],
  port_state_preempted: ["displaced", "優先便により取消"],
  port_state_revoked: ["revoked", "強制取消"],
  port_no_movements: ["No movements.", "発着はありません。"],
  port_ended_since: [
    "Reservations that ended before {0} may be missing: this server " +
      "keeps only its last changes. The flight log has all.",
    "{0} より前に終了した予約は表示されないことがあります。このサーバーは最近の変更だけを" +
      "保持します。すべての記録は飛行記録にあります。",
  ],
  port_paged: [
    "A busy day: this is page {0}, in order of time.",
    "発着が多いため、時刻順に分けています({0}ページ目)。",
  ],
  port_files: ["Files", "ファイル"],
  port_earlier: ["Earlier", "前へ"],
  port_later: ["Later", "次へ"],

  // pads
  port_pads: ["Pads", "パッド"],
  port_pad_open: ["in service", "使用可"],
  port_pad_unsettled: ["change not verified yet", "変更は未確認"],
  port_pad_half: ["closure unfinished", "閉鎖処理が未完了"],
  port_closure: ["The port's closure: {0}.", "ポートによる閉鎖: {0}。"],
  port_closure_authority: [
    "The authority's closure, which only it can end: {0}.",
    "管理機関による閉鎖(解除できるのは管理機関のみ): {0}。",
  ],
  port_unfinished: [
    "Some reservations are still in it, and their operators have not been told.",
    "期間内に予約が残っており、運航者には通知されていません。",
  ],
  port_task_close: ["Close {0}…", "{0} を閉鎖…"],
  port_task_open: ["Open {0}…", "{0} を再開…"],
  port_task_unplan: ["Call off the closure of {0}…", "{0} の閉鎖予定を取消…"],
  port_task_finish: ["Finish closing {0}…", "{0} の閉鎖を完了…"],
  port_task_vacate: ["Report {0} empty…", "{0} の空きを報告…"],
  port_title_vacate: ["Report pad {0} empty", "パッド {0} の空きの報告"],
  port_do_vacate: [
    "I see that pad {0} is empty",
    "パッド {0} が空であることを確認した",
  ],
  port_sign_vacated: ["The pad is empty: {0}", "パッドは空です: {0}"],
  port_sign_vacated_effect: [
    "This ends the stay of every aircraft on it, and unblocks it. " +
      "Look at the pad first. No landing is cleared while its sensor sees something.",
    "パッド上のすべての機体の使用を終了し、使用不可を解除します。先に目視で確認してください。" +
      "センサーが物体を検知している間は、着陸は許可されません。",
  ],
  port_vacated: ["Reported empty: {0}.", "空きを報告しました: {0}。"],
  port_title_close: ["Close pad {0}", "パッド {0} の閉鎖"],
  port_title_open: ["End a closure of pad {0}", "パッド {0} の閉鎖の解除"],
  port_when: ["When", "開始"],
  port_when_now: ["At once", "今すぐ"],
  port_when_planned: ["Later", "日時を指定"],
  port_close_from: ["From (the port's time)", "開始(現地時刻)"],
  port_close_until: [
    "Until (the port's time; empty: no end)",
    "終了(現地時刻。空欄: 無期限)",
  ],
  port_for: ["For {0}", "{0}"],
  port_for_ever: ["No end", "無期限"],
  port_reason: ["Reason, which anybody can read", "理由(公開されます)"],
  port_needs_from: [
    "Give the start, at least 10 minutes from now.",
    "10分以上先の開始日時を入力してください。",
  ],
  port_needs_reason: [
    "A closure at once needs a reason.",
    "今すぐ閉鎖するには理由が必要です。",
  ],
  port_long_reason: [
    "The reason is too long. It has room for 64 letters, or 21 Japanese ones.",
    "理由が長すぎます。全角21文字(半角64文字)までです。",
  ],
  port_bad_moment: [
    "Complete the date and the time, or empty the field.",
    "日付と時刻を最後まで入力するか、空欄にしてください。",
  ],
  port_bad_until: [
    "The end is past, or not after the start. Give a later one.",
    "終了が過去か、開始以前です。より後の日時にしてください。",
  ],
  port_sign_close: ["Close {0} {1}.", "{0} を閉鎖します({1})。"],
  port_sign_reason: ["Reason: “{0}”.", "理由: 「{0}」。"],
  port_sign_close_effect: [
    "Reservations in that time move to their alternates, or end for good. " +
      "With more than 256, the desk signs this again until all are done.",
    "期間内の予約は代替パッドへ移るか、取り消されます(再開しても戻りません)。256件を超える場合は、" +
      "すべて終わるまで同じ内容に繰り返し署名します。",
  ],
  port_sign_open: [
    "End the port's immediate closure of {0}.",
    "{0} の即時閉鎖を解除します。",
  ],
  port_sign_unplan: [
    "End the port's planned closure of {0}.",
    "{0} の計画閉鎖を解除します。",
  ],
  port_do_close: ["Sign and close pad {0}", "署名してパッド {0} を閉鎖"],
  port_do_open: ["Sign and end the closure", "署名して閉鎖を解除"],
  port_closing: [
    "Still at work on {0}: {1} reservations are left. Keep this page open.",
    "{0} を処理中です。残り{1}件。このページを開いたままにしてください。",
  ],
  port_closed: [
    "Closed: {0}, {1}. Reservations revoked, with the other halves of their " +
      "flights: {2}. Moved, or now an emergency: {3}. Staying: {4}.",
    "閉鎖しました: {0}({1})。取消(同じフライトのもう一方を含む): {2}件。" +
      "移動または緊急扱い: {3}件。そのまま: {4}件。",
  ],
  port_half_closed: [
    "The closure of {0} is not finished: {3} reservations are still in it " +
      "(revoked: {1}, moved: {2}). Use “Finish closing”.",
    "{0} の閉鎖処理は未完了です。予約が{3}件残っています(取消{1}件、移動{2}件)。" +
      "「閉鎖を完了」を実行してください。",
  ],
  port_outcome_half: [
    "Block {0} has only a part of this closure. The list of pads says " +
      "whether it is finished.",
    "ブロック {0} で処理されたのは閉鎖の一部だけです。" +
      "完了したかどうかはパッドの一覧をご覧ください。",
  ],
  port_opened: [
    "This closure of {0} is ended.",
    "{0} のこの閉鎖を解除しました。",
  ],

  // previews
  port_previewing: ["Trying the change…", "変更を試算しています…"],
  port_no_preview: ["There is no preview. {0}", "プレビューできません。{0}"],
  port_would_refuse: [
    "The ledger would refuse this: {0}",
    "台帳はこの操作を拒否します: {0}",
  ],
  port_refused_pad_closed: [
    "the pad has a planned closure already; call that off first",
    "計画閉鎖がすでにあります。先に取り消してください",
  ],
  port_refused_other_closure: [
    "another closure keeps the pad closed; only its author can end it",
    "別の閉鎖が続いています。解除できるのは閉鎖した本人だけです",
  ],
  port_refused_notice: [
    "a planned closure begins at least 10 minutes from now; begin later, " +
      "or close at once",
    "計画閉鎖の開始は10分以上先です。遅らせるか、今すぐ閉鎖してください",
  ],
  port_refused_no_holidays: [
    "the port has no holidays for that year; enter them first",
    "その年の祝休日が未登録です。先に登録してください",
  ],
  port_refused_other_hours: [
    "hours of another name apply then; edit those, or use their name",
    "別名の運用時間があります。そちらを編集するか、同じ名前にしてください",
  ],
  port_refused_currency: [
    "other prices have another currency then; use that one, or remove " +
      "them first",
    "他の料金と通貨が異なります。同じ通貨にするか、先に削除してください",
  ],
  port_refused_too_many_rules: [
    "a port has 8 hours and 4 prices at one time, and 12 of each " +
      "with the planned ones; remove one",
    "同時に持てるのは運用時間8件、料金4件" +
      "(予定を含め各12件)までです。どれかを削除してください",
  ],
  port_refused_unknown_rule: [
    "nothing of this name applies in that time; change the time",
    "その期間に該当する設定がありません。期間を変えてください",
  ],
  port_refused_holiday_date: [
    "a port has up to 128 holidays, until the year after next; " +
      "remove some",
    "祝休日は再来年まで、128日までです。減らしてください",
  ],
  port_fault_at: ["“{0}” at character {1}: {2}.", "{1}文字目の「{0}」: {2}"],
  port_fault_end: ["At the end: {0}.", "末尾: {0}"],
  port_unknown_field: [
    "no field has this name; the usual ones are listed above",
    "この名前の項目はありません。主な項目は上にあります",
  ],
  port_spelled: ["Write it as {0}", "{0} に書き直す"],
  port_affected: ["Reservations concerned: {0}", "影響を受ける予約: {0}件"],
  port_affected_more: [
    "The port is too busy to try all: later reservations may be concerned, too.",
    "予約が多く、すべては試算できません。これより後の予約も影響を受けることがあります。",
  ],
  port_count: ["{0} × {1}", "{1} {0}件"],
  port_list: ["Each reservation", "予約の一覧"],
  port_list_first: ["The first {0} reservations", "最初の{0}件"],
  port_effect_revoked: ["revoked", "取消"],
  port_effect_flight: ["revoked with its whole flight", "フライトごと取消"],
  port_effect_diverted: ["moves to its alternate", "代替パッドへ移動"],
  port_effect_contingent: [
    "becomes an emergency: the aircraft may be in the air",
    "緊急扱い(飛行中の可能性あり)",
  ],
  port_effect_stays: ["stays", "そのまま"],
  port_effect_outside: ["stays, outside the hours", "運用時間外のまま有効"],
  port_none_in_closure: [
    "No reservation lies in this time.",
    "この期間に予約はありません。",
  ],
  port_none_outside: [
    "No reservation lies outside the hours.",
    "運用時間外になる予約はありません。",
  ],
  port_prices_stay: [
    "Reservations that exist keep their price, unless their operator moves them.",
    "既存の予約の料金は、運航者が予約を移動しない限り変わりません。",
  ],
  port_replaced: [
    "“{0}” no longer applies to {1}, {2}.",
    "「{0}」は適用されなくなります({1}、{2})。",
  ],
  port_stays: [
    "“{0}” stays for {1}, {2}. The new one does not apply then.",
    "「{0}」は残り、その間は新しい設定が適用されません({1}、{2})。",
  ],
  port_beside: [
    "“{0}” applies, too, to {1}, {2}.",
    "「{0}」も併せて適用されます({1}、{2})。",
  ],
  port_not_put_off: [
    "A later start does not put off the plan that you edit: until then, it " +
      "applies as before.",
    "開始を遅らせても、編集中の予定は延期されません。それまでは元の予定が適用されます。",
  ],
  port_namesakes_more: [
    "Others of this name that are concerned: {0}.",
    "他に同名の設定{0}件が影響を受けます。",
  ],

  // the week
  port_week: ["The coming week", "今後1週間"],
  port_week_after: ["The week with this change", "変更後の1週間"],
  port_slot: ["Price for a slot of", "料金を計算する長さ"],
  port_movement: ["Movement", "離着陸"],
  port_week_zone: [
    "From {0}, in the port's time ({1}).",
    "{0} から。現地時刻({1})。",
  ],
  port_week_currency: ["Prices in {0}.", "料金の単位は {0}。"],
  port_week_open: ["open", "運用"],
  port_week_depends: ["open†", "運用†"],
  port_week_again: ["{0} again", "{0}(2回目)"],
  port_week_now: ["now: ", "現在: "],
  port_week_then: ["after the change: ", "変更後: "],
  port_week_changed: [
    "What is struck out applies now.",
    "取り消し線は現在の設定です。",
  ],
  port_week_varies: [
    "* The price changes within the hour.",
    "* 1時間の途中で料金が変わります。",
  ],
  port_week_depends_note: [
    "† The price depends on the aircraft, or has no value.",
    "† 料金は機体によるか、計算できません。",
  ],
  port_week_tier: [
    "This is for ordinary flights. Rules about the aircraft, the traffic or " +
      "the weather can still refuse one.",
    "通常の優先度の場合です。機体・交通量・天候の規則で拒否されることもあります。",
  ],
  port_lacking_year: [
    "The holidays of {0} are missing. Requests that depend on them are refused.",
    "{0}年の祝休日が未登録です。祝休日に依存する予約は拒否されます。",
  ],

  // what the port has
  port_settings: ["Present settings", "現在の設定"],
  port_no_clock: [
    "This port has no local time, so its hours are those of UTC. To change that: " +
      "perch-wallet set-local-time --port {0} --zone Asia/Tokyo",
    "現地時刻が未設定のため、運用時間は UTC です。設定するには: " +
      "perch-wallet set-local-time --port {0} --zone Asia/Tokyo",
  ],
  port_list_hours: ["Opening hours", "運用時間"],
  port_list_price: ["Prices, which add up", "料金(合算されます)"],
  port_list_holidays: ["Holidays", "祝休日"],
  port_list_rule: [
    "Rules (perch-wallet set-rule changes them)",
    "規則(変更は perch-wallet set-rule)",
  ],
  port_no_hours: ["None: the port is always open.", "なし(常時運用)。"],
  port_no_price: ["None: slots are free.", "なし(無料)。"],
  port_no_holidays: [
    "None of the port's own.",
    "ポート独自の祝休日はありません。",
  ],
  port_authority_holidays: ["Of the authority: {0}", "管理機関の祝休日: {0}"],
  port_of_authority: [
    "The authority has set this, and only it can change it.",
    "管理機関の設定です。変更できるのは管理機関だけです。",
  ],
  port_new_hours: ["New hours…", "運用時間を設定…"],
  port_new_price: ["Add a price…", "料金を追加…"],
  port_new_holidays: ["Edit holidays…", "祝休日を編集…"],
  port_edit: ["Edit…", "編集…"],
  port_remove: ["Remove…", "削除…"],
  port_open_on: ["Open {0}: {1}.", "{0}: {1} に運用。"],
  port_open_holidays: ["On holidays only: {0}.", "祝休日は {0} のみ運用。"],
  port_closed_holidays: ["Closed on holidays.", "祝休日は休止。"],
  port_closed_always: ["Always closed.", "終日休止。"],
  port_closed_otherwise: ["Closed at all other times.", "それ以外は休止。"],
  port_price_base: [
    "Each take-off or landing costs {0}.",
    "離陸・着陸1回につき {0}。",
  ],
  port_price_rate: [
    "The slot costs {0} for each {1} that has begun.",
    "予約時間 {1} ごと(端数切り上げ)に {0}。",
  ],

  // the forms
  port_title_hours: ["Set opening hours", "運用時間の設定"],
  port_title_price: ["Set a price", "料金の設定"],
  port_title_holidays: ["Set the holidays", "祝休日の設定"],
  port_title_no_hours: ["Remove the hours “{0}”", "運用時間「{0}」の削除"],
  port_title_no_price: ["Remove the price “{0}”", "料金「{0}」の削除"],
  port_mode: ["Way to enter it", "入力方法"],
  port_simple: ["Simple form", "かんたん入力"],
  port_expert: ["Expression", "式で入力"],
  port_period: ["Period {0}", "時間帯 {0}"],
  port_opens: ["Opens", "開始"],
  port_closes: ["Closes", "終了"],
  port_add_period: ["Add a period", "時間帯を追加"],
  port_drop_period: ["Remove period {0}", "時間帯 {0} を削除"],
  port_times_help: [
    "A time is like 09:30, or dawn, sunrise, sunset or dusk. 22:00 to 02:00 " +
      "passes midnight, and 00:00 to 24:00 is the whole day.",
    "時刻は 09:30 の形か、dawn(夜明け)、sunrise(日の出)、sunset(日の入り)、dusk(日暮れ)です。" +
      "22:00〜02:00 は日をまたぎ、00:00〜24:00 は終日です。",
  ],
  port_on_holidays: ["On holidays", "祝休日"],
  port_holidays_same: ["as on other days", "曜日どおり"],
  port_holidays_closed: ["closed", "休止"],
  port_holidays_own: ["own periods", "専用の時間帯"],
  port_hours_expression: [
    "Hours in OpenStreetMap's notation",
    "運用時間(OpenStreetMap の記法)",
  ],
  port_hours_help: [
    "For example: Mo-Sa 07:00-(sunset-00:30); PH off; Dec 29-Jan 03 off. " +
      "A condition may follow, with the fields tier, class, mass, length or movement: " +
      "sunrise-sunset if tier < 3",
    "例: Mo-Sa 07:00-(sunset-00:30); PH off; Dec 29-Jan 03 off。tier、class、mass、length、" +
      "movement の条件も付けられます: sunrise-sunset if tier < 3",
  ],
  port_base: ["For each take-off or landing", "離陸・着陸1回あたり"],
  port_rate: ["And for the time", "時間料金"],
  port_minutes: ["per", "時間の単位"],
  port_currency: ["Currency", "通貨"],
  port_price_expression: ["Formula", "計算式"],
  port_price_help: [
    "For example: 300 + 20 * length + 500 * (weekday >= sat). A condition " +
      "counts 1 or 0. Fields: length (minutes), start (like 18:00), weekday, day, month, " +
      "holiday, daylight, movement, tier, class, mass (grams), lead (minutes).",
    "例: 300 + 20 * length + 500 * (weekday >= sat)。条件は 1 か 0 になります。項目: " +
      "length(分)、start(18:00 など)、weekday、day、month、holiday、daylight、movement、" +
      "tier、class、mass(グラム)、lead(分)。",
  ],
  port_for_pad: ["Pad", "パッド"],
  port_name: ["Name", "名前"],
  port_valid_from: ["From (empty: at once)", "開始(空欄: 今すぐ)"],
  port_valid_until: ["Until (empty: no end)", "終了(空欄: 無期限)"],
  port_words: [
    "Words for a refused operator (empty: the hours)",
    "拒否された運航者への案内(空欄: 運用時間)",
  ],
  port_words_en: ["In English", "英語"],
  port_words_ja: ["In Japanese", "日本語"],
  port_dates: ["Dates, like 2027-01-01", "日付(2027-01-01 の形)"],
  port_dates_help: [
    "Give all dates of a year at once, with spaces between them. They count " +
      "only for hours and prices that name holidays.",
    "1年分の日付を空白で区切ってまとめて入力します。祝休日を使う運用時間と料金にだけ影響します。",
  ],
  port_bad_time: [
    "Period {0} needs two times, like 09:30 or sunset. It opens before 24:00.",
    "時間帯 {0} に 09:30 や sunset の形で時刻を2つ入力してください(開始は 24:00 より前)。",
  ],
  port_needs_day: [
    "Choose a day for period {0}, or remove it.",
    "時間帯 {0} の曜日を選ぶか、時間帯を削除してください。",
  ],
  port_bad_amount: [
    "An amount is a whole number of up to 11 digits. For cents, use a " +
      "currency like EUR-cent.",
    "金額は11桁までの整数です。セント単位なら通貨を EUR-cent などにします。",
  ],
  port_bad_currency: [
    "A currency has 1 to 8 letters, digits, _ or -, like JPY or EUR-cent.",
    "通貨は半角英数字、_、- の1〜8文字です(JPY、EUR-cent など)。",
  ],
  port_bad_name: [
    "A name has 1 to 32 letters, digits, _ or -.",
    "名前は半角英数字、_、- の1〜32文字です。",
  ],
  port_needs_expression: ["Write an expression.", "式を入力してください。"],
  port_long_expression: [
    "This needs more than 512 bytes. Shorten it.",
    "512バイトを超えています。短くしてください。",
  ],
  port_long_words: [
    "The words have room for 110 English letters, and 50 Japanese ones.",
    "案内は英語110文字、日本語50文字までです。",
  ],
  port_bad_date: [
    "“{0}” is no date. Write it like 2027-01-01.",
    "「{0}」は日付ではありません。2027-01-01 の形で入力してください。",
  ],
  port_same_dates: [
    "Add or remove a date.",
    "日付を追加または削除してください。",
  ],
  port_many_dates: [
    "Add and remove {0} dates at most in one step.",
    "一度に追加・削除できるのは各{0}日までです。",
  ],
  port_sign_hours: [
    "Set the hours “{0}” for {1}, {2}.",
    "運用時間「{0}」を設定します({1}、{2})。",
  ],
  port_sign_notation: [
    "In OpenStreetMap's notation: “{0}”.",
    "OpenStreetMap の記法: 「{0}」。",
  ],
  port_sign_words: [
    "A refused operator reads: {0}",
    "拒否された運航者への案内: {0}",
  ],
  port_sign_no_hours: [
    "Remove the hours “{0}” for {1}, {2}.",
    "運用時間「{0}」を削除します({1}、{2})。",
  ],
  port_sign_price: [
    "Set the price “{0}” for {1}, {2}.",
    "料金「{0}」を設定します({1}、{2})。",
  ],
  port_sign_formula: ["As a formula, in {1}: {0}", "計算式({1}): {0}"],
  port_sign_unnamed: ["As a formula: {0}", "計算式: {0}"],
  port_sign_no_price: [
    "Remove the price “{0}” for {1}, {2}.",
    "料金「{0}」を削除します({1}、{2})。",
  ],
  port_sign_holidays: [
    "Add holidays of {0}: {1}.",
    "{0} の祝休日に追加します: {1}。",
  ],
  port_sign_no_holidays: [
    "Remove holidays of {0}: {1}.",
    "{0} の祝休日から削除します: {1}。",
  ],
  port_do_hours: ["Sign and set the hours", "署名して運用時間を設定"],
  port_do_price: ["Sign and set the price", "署名して料金を設定"],
  port_do_holidays: ["Sign and set the holidays", "署名して祝休日を設定"],
  port_do_remove: ["Sign and remove", "署名して削除"],
  port_done_set_hours: ["The hours are set.", "運用時間を設定しました。"],
  port_done_set_price: ["The price is set.", "料金を設定しました。"],
  port_done_set_holidays: ["The holidays are set.", "祝休日を設定しました。"],
  port_done_remove: ["It is removed.", "削除しました。"],
});
