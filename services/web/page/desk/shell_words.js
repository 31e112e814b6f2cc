// The texts of the desk's frame, its keys and its signing, in English and
// Japanese.
import {addWords} from "../common/words.js";

addWords({
  // the frame
  desk: ["booking desk", "予約デスク"],
  desk_views: ["Views", "画面"],
  desk_network: ["Network", "ネットワーク"],
  desk_party: ["{0}: change the key", "{0}: 鍵を切り替える"],
  tab_book: ["Book", "予約する"],
  tab_flights: ["My flights", "フライト一覧"],
  tab_pilot: ["Pilot", "操縦者"],
  tab_port: ["My port", "ポート管理"],
  tab_keys: ["Keys", "鍵"],
  desk_copied: ["Copied.", "コピーしました。"],
  desk_not_copied: [
    "The browser does not let the desk copy.",
    "ブラウザーがコピーを許可しません。",
  ],
  desk_offline: ["No connection.", "接続がありません。"],
  desk_no_server: [
    "The server does not answer. What you see may be old. The " +
      "desk tries again.",
    "サーバーが応答しません。表示は古い可能性があります。再接続しています。",
  ],
  desk_no_blocks: [
    "The server reaches too few nodes. What you see may be old, " +
      "and nothing becomes final.",
    "サーバーが十分な数のノードに接続できません。表示は古い可能性があり、何も確定しません。",
  ],
  desk_suspended: [
    "The authority has suspended {0}. You can still land an " +
      "aircraft that is in the air.",
    "{0} は管理機関により停止されています。飛行中の機体の着陸はできます。",
  ],
  desk_hours: ["{0} h", "{0}時間"],
  desk_minutes: ["{0} min", "{0}分"],
  desk_seconds: ["{0} s", "{0}秒"],
  // keys
  keys_demo: ["Who do you want to be?", "どの役で試しますか"],
  keys_demo_note: [
    "This is a demo, so you can have its keys. Be alice in this " +
      "tab and bob in another, and let both book one pad.",
    "これはデモなので、用意された鍵を使えます。このタブで alice、別のタブで bob " +
      "になり、同じパッドを予約してみてください。",
  ],
  keys_demo_operators: ["Book and fly", "予約して飛ぶ"],
  keys_demo_ports: ["Run a port", "ポートを運営する"],
  keys_title: ["Your keys", "あなたの鍵"],
  keys_note: [
    "A key signs your bookings. It stays in this browser, and the " +
      "server never gets it.",
    "予約には鍵で署名します。鍵はこのブラウザーに保管され、サーバーには送られません。",
  ],
  keys_make: ["Make a key", "鍵を作る"],
  keys_import: ["Import a key file", "鍵ファイルを読み込む"],
  keys_use: ["Use", "使う"],
  keys_in_use: ["in this tab", "このタブで使用中"],
  keys_forget: ["Forget", "削除"],
  keys_forget_warning: [
    "This key cannot be got back. Without its key file, only " +
      "the authority can give you your reservations again, with a new key.",
    "この鍵は元に戻せません。鍵ファイルがない場合、予約を再び操作するには、" +
      "管理機関による鍵の交換が必要です。",
  ],
  keys_forget_now: ["Forget it for ever", "完全に削除する"],
  keys_keep: ["Keep it", "残す"],
  keys_new: ["New key", "新しい鍵"],
  keys_public: ["Public key", "公開鍵"],
  keys_copy: ["Copy the public key", "公開鍵をコピー"],
  keys_copied: ["The public key is copied.", "公開鍵をコピーしました。"],
  keys_unregistered: [
    "Send the public key and your name to the network's " +
      "authority. It registers you with the command below. Then this page goes " +
      "on by itself.",
    "公開鍵とあなたの名前をネットワークの管理機関に送ってください。" +
      "管理機関が下のコマンドで登録すると、このページは自動で先に進みます。",
  ],
  keys_no_views: [
    "The desk is for operators and ports. This key needs " + "perch-wallet.",
    "このデスクは運航者とポート向けです。この鍵には perch-wallet を使ってください。",
  ],
  keys_others: [
    "This browser has keys for another network ({0}). If you have " +
      "used them here, the server has changed its network: ask who runs it.",
    "このブラウザーには別のネットワークの鍵があります({0}個)。以前ここで使っていた場合は、" +
      "サーバーのネットワークが変わっています。運営者に確認してください。",
  ],
  keys_reset: ["Confirm the reset", "リセットを確認する"],
  keys_reset_note: [
    "After a loss of most nodes, the authority can go on with a " +
      "single one. No signature can prove that. Get this file from the authority " +
      "itself, not from this server: its nodes then decide what is cleared.",
    "大半のノードを失った場合、管理機関は1台のノードで運用を続けられますが、署名では証明" +
      "できません。このファイルは、このサーバーではなく管理機関から直接入手してください。" +
      "以後は、そこに記されたノードが許可を決定します。",
  ],
  keys_network: ["Network {0}, with the id {1}", "ネットワーク {0}、ID {1}"],
  files_month: ["Month", "月"],
  files_statement: ["Statement (CSV)", "利用明細(CSV)"],
  files_sums: [
    "{0}: {1} due, {2} open, {3} disputed.",
    "{0}:確定 {1}、未確定 {2}、要協議 {3}。",
  ],
  files_disputed: [
    "The operator and the port settle disputed lines. The file has their evidence.",
    "要協議の行は、運航者とポートが話し合って精算します。根拠はファイルにあります。",
  ],
  files_log: ["Flight log (CSV)", "飛行記録(CSV)"],
  files_partial: [
    "Download it although lines may be missing",
    "行が欠けている可能性を承知でダウンロード",
  ],
  role_none: ["not registered", "未登録"],
  role_operator: ["operator", "運航者"],
  role_controller: ["port", "ポート"],
  role_authority: ["authority", "管理機関"],
  role_observer: ["observer", "オブザーバー"],
  role_node: ["node", "ノード"],
  // errors, by their code
  error_unreachable: [
    "The server does not answer.",
    "サーバーが応答しません。",
  ],
  error_insecure: [
    "A browser keeps keys only for a page with https, or on " +
      "localhost. Open the desk at such an address.",
    "ブラウザーが鍵を保管できるのは https または localhost のページだけです。" +
      "そのアドレスで開いてください。",
  ],
  error_old_browser: [
    "This browser cannot sign with Ed25519. Update it.",
    "このブラウザーは Ed25519 で署名できません。更新してください。",
  ],
  error_storage: [
    "The browser stores nothing for this page. Allow site data, " +
      "or leave the private window.",
    "ブラウザーがこのページのデータを保存できません。サイトデータを許可するか、" +
      "プライベートウィンドウ以外で開いてください。",
  ],
  error_key_file: [
    "This is no key file of Perch, or it is damaged. " +
      "perch-wallet key new makes one.",
    "Perch の鍵ファイルではないか、壊れています。perch-wallet key new で作成できます。",
  ],
  error_passphrase: [
    "This key file has a passphrase. Make a key here instead, " +
      "and ask the authority to replace your old one with it.",
    "この鍵ファイルにはパスフレーズがあります。ここで鍵を作り、" +
      "管理機関に鍵の交換を依頼してください。",
  ],
  error_expired: [
    "The nodes say that it has expired. Check the clock of this " + "device.",
    "ノードは期限切れと応答しています。この端末の時計を確認してください。",
  ],
  error_unproved: [
    "The server's answer has no valid proof, so the desk does not " +
      "believe it.",
    "サーバーの応答に有効な証明がないため、信用できません。",
  ],
  error_no_verifier: [
    "This server lacks the module that verifies blocks. Ask who " +
      "runs it: run/verifier.sh builds the module.",
    "このサーバーにはブロックを検証するモジュールがありません。" +
      "運営者に run/verifier.sh の実行を依頼してください。",
  ],
  error_reset: [
    "The server says that the network was reset. The desk verifies " +
      "nothing until you confirm that, in the view of your keys.",
    "サーバーはネットワークがリセットされたと応答しています。鍵の画面で確認するまで、" +
      "検証はできません。",
  ],
  error_members_file: [
    "This is no file GENESIS.members of this network, or it is " +
      "damaged. Ask the authority for it.",
    "このネットワークの GENESIS.members ではないか、破損しています。" +
      "管理機関に依頼してください。",
  ],
  error_not_final: ["It is not final yet.", "まだ確定していません。"],
  // signing
  sign_title: ["You sign this", "署名する内容"],
  sign_busy: ["Waiting for the proof…", "証明を待っています…"],
  sign_unknown: [
    "The desk has no words for this operation, so it does not " + "sign it.",
    "この操作は内容を表示できないため、署名しません。",
  ],
  sign_unsent: ["Nothing was sent. {0}", "何も送信していません。{0}"],
  sign_reserve_0: ["Use {0}, pad {1}: {2}", "{0} パッド {1} を使用: {2}"],
  sign_reserve_1: [
    "Take off at {0}, pad {1}: {2}",
    "{0} パッド {1} から離陸: {2}",
  ],
  sign_reserve_2: ["Land at {0}, pad {1}: {2}", "{0} パッド {1} に着陸: {2}"],
  sign_aircraft: ["Aircraft {0}.", "機体 {0}。"],
  sign_pair: [
    "You get take-off and landing, or neither.",
    "離陸と着陸は、両方とも取れた場合にだけ予約されます。",
  ],
  sign_wait: [
    "If the pad is taken, you join the waiting list.",
    "パッドが予約済みの場合は、キャンセル待ちに入ります。",
  ],
  sign_tier: [
    "Priority {0}: it displaces lower ones.",
    "優先度 {0}: より低い予約を押しのけます。",
  ],
  sign_alternate: ["Alternate: {0}, pad {1}.", "代替: {0} パッド {1}。"],
  sign_details: [
    "It has confidential details.",
    "非公開の詳細が付いています。",
  ],
  sign_free: ["It is free of charge.", "料金はかかりません。"],
  sign_price: ["You pay at most {0}.", "料金は最大 {0} です。"],
  sign_hourly: [
    "If you stay longer, an hour costs at most {0}.",
    "超過した場合は、1時間あたり最大 {0} です。",
  ],
  sign_alternate_price: [
    "At the alternate, you pay at most {0}, and {1} for an " + "hour more.",
    "代替地での料金は最大 {0}、超過は1時間あたり最大 {1} です。",
  ],
  sign_notice: [
    "Cancelling is free until {0} before the start.",
    "開始の{0}前まで無料でキャンセルできます。",
  ],
  sign_no_notice: [
    "Cancelling is free until the start.",
    "開始まで無料でキャンセルできます。",
  ],
  // outcomes
  outcome_sending: [
    "Sent. The answer has not come yet.",
    "送信しました。応答を待っています。",
  ],
  outcome_waiting: [
    "The outcome is not known yet. The desk asks again, and it " +
      "takes effect only once. {0}",
    "結果はまだ不明です。再送しますが、二重に実行されることはありません。{0}",
  ],
  outcome_granted: [
    "Granted in block {0}. This browser has verified it.",
    "ブロック {0} で承認されました。このブラウザーで検証済みです。",
  ],
  outcome_reserved: [
    "Reserved in block {0}. This browser has verified it.",
    "ブロック {0} で予約されました。このブラウザーで検証済みです。",
  ],
  outcome_held: [
    "Held in block {0}. Confirm it in time, or it ends.",
    "ブロック {0} で仮予約されました。期限までに確定しないと失効します。",
  ],
  outcome_refused: ["Refused: {0}", "拒否されました: {0}"],
  outcome_part_granted: ["{0}: granted.", "{0}: 承認されました。"],
  outcome_part_refused: ["{0}: refused ({1}).", "{0}: 拒否されました({1})。"],
  outcome_lapsed: [
    "Its time is over, and the server says that no block has it. " +
      "That has no proof: check before you sign it again.",
    "有効期限が過ぎました。サーバーによれば、どのブロックにも入っていません。" +
      "証明はないため、再び署名する前に確認してください。",
  ],
});
