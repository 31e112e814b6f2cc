// The laboratory's texts, in English and Japanese. The stories have their own
// file, and the pictures use the words of perch-web.
import {addWords, say} from "./web.js";

addWords({
  laboratory: ["laboratory", "実験室"],
  lab_about: [
    "Drone ports share a ledger of reservations. Break its " +
      "network, and watch how the nodes agree. The real engines run in " +
      "this page.",
    "ドローンポートが共有する予約台帳です。ネットワークを壊して、" +
      "ノードが合意する様子を観察しましょう。本物のエンジンがこのページで動きます。",
  ],
  licences: ["Licences", "ライセンス"],
  // failures
  bad_link: ["This link does not describe a run", "このリンクは読み込めません"],
  trapped: [
    "The simulator has crashed. Please report it with this link.",
    "シミュレーターが異常終了しました。下のリンクを添えて報告してください。",
  ],
  old_browser: [
    "This browser cannot run the simulator. Try a newer one.",
    "このブラウザーではシミュレーターが動きません。新しいものをお試しください。",
  ],
  afresh: ["Start a new run", "最初から始める"],
  full_title: ["Too many clicks", "操作が多すぎます"],
  full: [
    "A run holds 200 clicks. Go back in time, or start a new run.",
    "1回の実験でできる操作は200回までです。時間を戻すか、新しい実験を始めてください。",
  ],
  // the sentence at the top
  stopped_two_finals: [
    "The checker stopped the run: two different blocks " +
      "are final at height {0}",
    "検査器が実験を止めました: 高さ {0} で異なる2つのブロックが確定しています",
  ],
  stopped_contradiction: [
    "The checker stopped the run: a quorum has signed " +
      "another block than the final one at height {0}",
    "検査器が実験を止めました: 高さ {0} で、確定済みとは別のブロックに定足数が署名しました",
  ],
  stopped_two_leaders: [
    "The checker stopped the run: two leaders in one term",
    "検査器が実験を止めました: 同じ任期にリーダーが2人います",
  ],
  stopped_other: [
    "The checker stopped the run: {1}",
    "検査器が実験を止めました: {1}",
  ],
  run_over: ["The run ends after ten minutes", "実験は10分で終了します"],
  no_final: ["nothing becomes final", "確定できません"],
  few_voters: [
    "Nothing becomes final: {0} votes are needed, and silent or " +
      "recovering nodes give none",
    "確定できません: {0}票が必要ですが、沈黙中や復旧中のノードは投票しません",
  ],
  no_etcd: [
    "Nothing becomes final: no node reaches etcd",
    "確定できません: etcd に接続できるノードがありません",
  ],
  stray_blocks: [
    "Some nodes hold a block that the others have not accepted",
    "一部のノードが、ほかのノードに受け入れられていないブロックを持っています",
  ],
  long_wait: [
    "Requests have waited for more than {0} s",
    "申請が{0}秒以上待たされています",
  ],
  lying: ["lying: {0}", "嘘をつくノード: {0}"],
  // figures and pictures
  messages: ["messages", "メッセージ"],
  reverted: ["blocks reverted / requests lost", "破棄ブロック / 失効した申請"],
  trace: ["Trace hash:", "トレースハッシュ:"],
  legend_final: ["final", "確定"],
  legend_open: ["can still be reverted", "未確定"],
  legend_lost: ["given up", "破棄"],
  legend_node: ["a node's newest block", "各ノードの最新ブロック"],
  legend_forged: ["made up by a Byzantine node", "ビザンチンノードが偽造"],
  signers: ["Signed by", "署名"],
  pads_title: ["Pads: the final reservations", "パッド: 確定した予約"],
  wallets: ["wallets", "運航者"],
  message_block: ["block", "ブロック"],
  message_vote: ["vote", "投票"],
  message_election: ["election", "選挙"],
  message_request: ["request", "申請"],
  message_answer: ["answer", "応答"],
  message_other: ["other", "その他"],
  message_false: ["false", "嘘"],
  // engines
  engine_raft: ["a leader", "リーダー方式"],
  engine_pow: ["mining", "マイニング"],
  engine_bft: ["voting", "投票方式"],
  engine_etcd: ["a shared log", "共有ログ方式"],
  // controls
  hands: ["Make trouble", "障害を起こす"],
  clash: ["Book one pad twice", "同じ枠を同時に予約"],
  slow: ["Network", "通信速度"],
  slow_normal: ["normal", "通常"],
  slow_by: ["{0} times slower", "{0}倍遅い"],
  setup: ["Set-up", "実験の設定"],
  engine_label: ["Engine", "エンジン"],
  vs: ["Compare with", "並べて比較"],
  nothing: ["nothing", "なし"],
  max_faulty: ["Max. faulty (f)", "許容する不正ノード数 (f)"],
  seed: ["Seed", "シード"],
  new_run: ["New run", "新しい実験"],
  speed: ["Speed", "再生速度"],
  join_link: ["Heal the link {0} – {1}", "{0} – {1} を復旧"],
  demo_hint: [
    "Click a line to cut or heal it, a node to kill or restart it.",
    "線をクリックすると切断・復旧、ノードをクリックすると停止・再起動します。",
  ],
  // the link
  copy: ["Copy link", "リンクをコピー"],
  link_title: ["The link to this moment", "この瞬間へのリンク"],
  copied: ["The link is copied.", "リンクをコピーしました。"],
  copy_yourself: ["Copy this text.", "このテキストをコピーしてください。"],
  link_note: [
    "The link holds the whole run. To open a link from somebody " +
      "else, paste it above. This command runs it without a browser:",
    "リンクには実験のすべてが入っています。受け取ったリンクは上の欄に貼り付けて" +
      "開けます。ブラウザーなしで再現するコマンド:",
  ],
  open_link: ["Open the link above", "上のリンクを開く"],
  // a node
  down_since: ["down", "停止中"],
  share: ["{0} % of the hash power", "計算力 {0}%"],
  signed: ["signed block {0}", "ブロック {0} に署名"],
  clock_off: ["clock {0} s", "時計 {0} 秒"],
  lies: ["lies", "嘘"],
  lies_silent: ["stays silent", "沈黙している"],
  lies_two: ["sends two different blocks", "2種類のブロックを送る"],
  lies_state: ["claims a wrong state", "偽の状態を主張"],
  lies_censor: ["censors ava", "ava の申請を無視"],
  more: ["More…", "その他…"],
  more_node: ["More faults for {0}", "{0} のその他の障害"],
  node_title: ["Node {0}", "ノード {0}"],
  lie: ["Lie", "嘘をつかせる"],
  lie_note: [
    "Most lies show when the node makes a block. One node must " + "never lie.",
    "多くの嘘はブロックを作るときに現れます。正直なノードが1台は必要です。",
  ],
  lie_silent: ["Stay silent", "沈黙する"],
  lie_two: ["Send two different blocks", "2種類のブロックを送る"],
  lie_state: ["Claim a wrong state", "偽の状態を主張する"],
  lie_censor: ["Censor the operator ava", "運航者 ava の申請を無視する"],
  lie_no: ["Be honest", "正直に戻る"],
  disk: ["Lose the disk", "ディスクを失わせる"],
  disk_note: [
    "The node restarts with an empty disk. Perch's guard keeps it " +
      "from voting until it has recovered.",
    "ノードは空のディスクで再起動します。Perch の保護機能は、復旧するまで投票を止めます。",
  ],
  disk_lose: ["With the guard", "保護機能あり"],
  disk_forget: ["Without the guard", "保護機能なし"],
  clock: ["Set the clock wrong", "時計をずらす"],
  clock_note: [
    "Blocks and requests carry the time of day.",
    "ブロックと申請には時刻が入っています。",
  ],
  clock_right: ["Right", "正確"],
  seconds: ["{0} s", "{0} 秒"],
  // requests
  requests: ["Newest requests", "最近の申請"],
  request_waiting: ["waits", "待機中"],
  request_ordered: ["in a block", "ブロック入り"],
  request_final: ["final in {0}", "{0} で確定"],
  request_refused: ["refused: {0}", "拒否: {0}"],
  request_expired: ["lost", "失効"],
  code_slot_taken: ["taken", "予約済み"],
  // news: {0} node, {1} other node, {2} height, {3} number, {4} fault
  no_news: ["Nothing so far.", "まだ何もありません。"],
  news_role: [
    "{0} was elected leader (term {3})",
    "{0} がリーダーに選出(任期 {3})",
  ],
  news_fork: [
    "Two blocks have height {2}; {0} made the later one",
    "高さ {2} にブロックが2つ(後のほうは {0} が作成)",
  ],
  news_reverted: [
    "{0} gave up its blocks above {2} ({3} in all)",
    "{0} が高さ {2} より上の{3}ブロックを破棄",
  ],
  news_down: ["{0} is down", "{0} が停止"],
  news_up: ["{0} is up", "{0} が起動"],
  news_recovered: [
    "{0} has recovered, and may vote",
    "{0} が復旧し、投票できるようになりました",
  ],
  news_blames: ["{0} blames {1}: {4}", "{0} が {1} の不正を検出: {4}"],
  news_evidence: [
    "{0} has proof that {1} signed two blocks at height {2}",
    "{0} が証拠を入手: {1} が高さ {2} で2つのブロックに署名",
  ],
  news_halt: ["{0} stops itself at height {2}", "{0} が高さ {2} で自ら停止"],
  fault_invalid: ["its block has another result", "実行結果が合わないブロック"],
  fault_signature: ["an invalid signature", "不正な署名"],
  fault_censorship: ["it leaves a request out", "申請の握りつぶし"],
  fault_time: ["its block has a wrong time", "時刻が不正なブロック"],
  fault_withheld: ["it holds blocks back", "ブロックの出し惜しみ"],
  fault_checkpoint: [
    "its branch lacks a final block",
    "確定ブロックを含まない枝",
  ],
  fault_etcd: ["etcd has contradicting blocks", "etcd のブロックが矛盾"],
});

// Return a text, or `other` if there is none: an engine may have new words.
export const sayOr = (word, other) => (say(word) === word ? other : say(word));

export const signed = (value) => (value > 0 ? "+" : "") + value;

export const engineName = (name) =>
  [name, sayOr("engine_" + name, "")].filter(Boolean).join(": ");
