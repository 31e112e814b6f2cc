// The checker's texts, in English and Japanese.
import {addWords} from "../../web/page/common/words.js";

addWords({
  check_title: ["clearance check", "許可の確認"],
  check_private: [
    "This page works offline, and sends nothing anywhere.",
    "このページはオフラインで動作し、何も送信しません。",
  ],
  check_licences: ["Licences", "ライセンス"],
  check_old_browser: [
    "This browser cannot run the check. Use a newer one. ({0})",
    "このブラウザでは確認を実行できません。新しいブラウザをお使いください。({0})",
  ],

  // reading a clearance
  check_read: ["Check a clearance", "許可を確認する"],
  check_camera: ["Scan with the camera", "カメラで読み取る"],
  check_stop: ["Stop the camera", "カメラを止める"],
  check_video: ["The camera's picture", "カメラの映像"],
  check_aim: [
    "Hold still, and let the code fill most of the picture.",
    "コードが画面いっぱいに映るようにして、動かさないでください。",
  ],
  check_no_camera: [
    "The camera is not available. The browser must allow it, and " +
      "never does for an address with http:. Or take a photo, and choose it here.",
    "カメラを使えません。ブラウザでの許可が必要です(http: のアドレスでは使えません)。" +
      "写真を撮って、ここで選ぶこともできます。",
  ],
  check_file: ["Picture or file", "写真・ファイル"],
  check_searching: ["Looking for the code…", "コードを探しています…"],
  check_no_code: [
    "No QR code was found. Use a sharp picture of the whole code, " +
      "with its white margin.",
    "QR コードが見つかりません。白い余白を含むコード全体が鮮明に写った写真をお使いください。",
  ],
  check_unreadable: [
    "The browser cannot read this file. Choose it again, or " + "another one.",
    "このファイルを読み込めません。選び直してください。",
  ],
  check_paste: ["Paste its text", "テキストを貼り付ける"],
  check_text: ["The text of the QR code", "QR コードのテキスト"],
  check_use_text: ["Check this text", "このテキストを確認する"],

  // the verdict
  check_cleared_0: ["Cleared", "許可済み"],
  check_cleared_1: ["Cleared to take off", "離陸許可"],
  check_cleared_2: ["Cleared to land", "着陸許可"],
  check_refused: ["Not valid", "無効"],
  check_expired: ["Expired", "期限切れ"],
  check_early: ["Not valid yet", "まだ無効"],
  check_not_clearance: ["No clearance", "許可なし"],
  check_why_expired: [
    "This clearance ended at {0}. The pilot must ask for a " + "new one.",
    "この許可は {0} に終了しました。操縦者は再申請が必要です。",
  ],
  check_why_early: [
    "This clearance begins at {0}. If that is past, this " +
      "device's clock is wrong.",
    "この許可は {0} に始まります。その時刻を過ぎている場合は、この端末の時計がずれています。",
  ],
  check_why_not_clearance: [
    "This is only a reservation. It permits no take-off " + "and no landing.",
    "これは予約です。離陸も着陸も許可されていません。",
  ],
  check_why_network: [
    "This is of another network than {0}, or it was changed.",
    "{0} とは別のネットワークのものか、改変されています。",
  ],
  check_why_signers: [
    "Too few of the known nodes have signed it. If the " +
      "network's nodes have changed, get its present file GENESIS.members, and " +
      "add it below. Otherwise it is forged.",
    "既知のノードの署名が足りません。ノードが変更された場合は、最新の GENESIS.members " +
      "ファイルを入手して下で追加してください。変更がなければ偽造です。",
  ],
  check_aircraft: ["Aircraft", "機体"],
  check_no_aircraft: ["not named", "指定なし"],
  check_where: ["Where", "場所"],
  check_place: ["{0}, pad {1}", "{0} パッド {1}"],
  check_until: ["Until", "有効期限"],
  check_left: ["{0} left", "残り {0}"],
  check_from: ["From", "開始"],
  check_operator: ["Operator's key", "運航者の鍵"],
  check_proof: ["Proof", "証明"],
  check_block: [
    "block {0} of {1}; signatures: {2}",
    "{1} のブロック {0}、署名 {2} 件",
  ],
  check_limits: [
    "An offline check cannot know whether this clearance was " +
      "revoked later. In doubt, ask the port.",
    "オフラインの確認では、この許可が後で取り消されたかどうかは分かりません。" +
      "疑わしい場合はポートに確認してください。",
  ],
  check_clock: ["Device's clock", "端末の時計"],

  // the network
  check_first: ["First, choose the network", "最初にネットワークを選びます"],
  check_first_why: [
    "The genesis is the file that defines a network. Get it " +
      "from somebody whom you trust, not from the pilot. This browser remembers it.",
    "ジェネシスは、ネットワークを定義するファイルです。操縦者からではなく、" +
      "信頼できる相手から入手してください。このブラウザに保存されます。",
  ],
  check_network: ["Network: {0}", "ネットワーク: {0}"],
  check_id: ["Id", "ID"],
  check_voters: ["Voting nodes", "投票ノード"],
  check_voters_first: ["{0}, as in the genesis", "{0}(ジェネシスのまま)"],
  check_voters_changed: ["{0}, since block {1}", "{0}(ブロック {1} 以降)"],
  check_compare: [
    "Compare the id once with the one that the network's authority " +
      "publishes. If the nodes change, get GENESIS.members from somebody whom you " +
      "trust: until then, the signatures of removed nodes still count here.",
    "この ID が管理者の公表する ID と同じか、一度確かめてください。" +
      "ノードが変わったら、信頼できる相手から GENESIS.members を入手してください。" +
      "それまでは、削除されたノードの署名も有効として数えます。",
  ],
  check_genesis: ["Choose the genesis file", "ジェネシスファイルを選ぶ"],
  check_other_genesis: ["Another genesis", "別のジェネシス"],
  check_members: ["Add GENESIS.members", "GENESIS.members を追加"],
  check_paste_genesis: ["Paste a genesis", "ジェネシスを貼り付ける"],
  check_genesis_text: ["The text of the genesis", "ジェネシスのテキスト"],
  check_use_genesis: ["Use this genesis", "このジェネシスを使う"],
  check_bad_genesis: [
    "This is no genesis. Use an unchanged copy of the " +
      "network's file. ({0})",
    "ジェネシスではありません。ネットワークのファイルをそのままお使いください。({0})",
  ],
  check_bad_members: [
    "This is not the file GENESIS.members of this network, or " +
      "it is damaged. Get a new copy. ({0})",
    "このネットワークの GENESIS.members ではないか、破損しています。入手し直してください。({0})",
  ],
  check_no_news: [
    "This file has no newer change of the nodes.",
    "このファイルに、新しいノードの変更はありません。",
  ],
  check_not_stored: [
    "This browser cannot remember the network. Choose its " +
      "files again next time.",
    "このブラウザにはネットワークを保存できません。次回もファイルを選んでください。",
  ],
  check_downloads: [
    "If you trust this server, download from it:",
    "このサーバーを信頼する場合は、ここからダウンロードできます:",
  ],
  check_this_page: ["this page", "このページ"],
});
