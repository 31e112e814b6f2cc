// All texts of the page, in English and Japanese, and how times are written.

// {0}, {1} are replaced by values.
const WORDS = {
  // the sentence at the top
  connecting: ["Connecting…", "接続しています…"],
  no_server: [
    "The server does not answer. Trying again…",
    "サーバーが応答しません。再接続しています…",
  ],
  all_agree: [
    "All {0} nodes have the same chain",
    "{0}ノードすべてが同じチェーンを持っています",
  ],
  some_agree: ["Works with {0} of {1} nodes", "{1}ノード中{0}ノードで稼働中"],
  forked: [
    "Fork: the nodes build {0} different chains",
    "フォーク: ノードが{0}本の異なるチェーンを作っています",
  ],
  no_quorum: [
    "Nothing becomes final: {0} of {1} nodes are up, {2} are needed",
    "確定できません: {1}ノード中{0}ノードが稼働(必要: {2})",
  ],
  scattered: [
    "Nothing becomes final: too few nodes reach each other",
    "確定できません: 互いに通信できるノードが足りません",
  ],
  ahead: [
    "Every transaction is refused: the ledger's time is {0} ahead",
    "取引はすべて拒否されます: 台帳の時刻が {0} 進んでいます",
  ],
  replay_cache_full: [
    "Somebody sends too many transactions: {0} % of the replay cache is used",
    "取引を送りすぎる参加者がいます: リプレイキャッシュの{0}%が使用中",
  ],
  no_nodes: ["No node answers", "どのノードも応答しません"],
  no_leader: ["No leader: the nodes elect one", "リーダー不在: 選出中です"],
  no_block: [
    "The nodes are up, and no block is final yet",
    "ノードは稼働中。確定したブロックはまだありません",
  ],
  stalled: ["New blocks do not arrive", "新しいブロックが届きません"],
  links_cut: ["{0} links are cut", "{0}本の接続が切断中"],
  link_cut: ["1 link is cut", "1本の接続が切断中"],
  leads_now: ["{0} leads", "{0} がリーダー"],
  // headings
  chain: ["Chain", "チェーン"],
  nodes: ["Nodes", "ノード"],
  log: ["What happened", "できごと"],
  traffic: ["Transactions", "取引"],
  timetable: ["Pads", "パッド"],
  map: ["Ports", "ポート"],
  timeline: ["Time line", "タイムライン"],
  next_engine: ["{0}; {1} from block {2} on", "{0}(ブロック {2} から {1})"],
  // figures
  waiting: ["waiting", "待機中"],
  open_blocks: ["open blocks", "未確定のブロック"],
  open_block: ["open block", "未確定のブロック"],
  per_second: ["transactions a second", "取引/秒"],
  to_final: ["until final (median)", "確定までの時間(中央値)"],
  // legend
  legend_final: [
    "final: signed by a majority, cannot be reverted",
    "確定: 過半数が署名済み。取り消し不可",
  ],
  legend_open: [
    "open: reported by a node, can still be reverted",
    "未確定: ノードの報告。取り消しの可能性あり",
  ],
  legend_lost: ["lost: no node keeps it", "破棄: どのノードにもない"],
  legend_node: [
    "a node, above its newest block",
    "ノード(自分の最新ブロックの上)",
  ],
  as_text: ["The chain as text", "チェーンをテキストで表示"],
  branch_text: [
    "Branch {0}: newest block {1}, by {2}. Nodes: {3}",
    "枝{0}: 最新ブロック {1}(作成: {2})。ノード: {3}",
  ],
  chain_picture: [
    "Chain with {0} branches, newest block {1}, final up to {2}",
    "チェーン: 枝{0}本、最新ブロック {1}、{2}まで確定",
  ],
  block_title: ["Block {0} by {1}", "ブロック {0}(作成: {1})"],
  unknown: ["unknown", "不明"],
  // nodes
  leader: ["leads", "リーダー"],
  follower: ["follows", "フォロワー"],
  candidate: ["asks for votes", "立候補中"],
  learner: ["learner", "ラーナー"],
  miner: ["mines", "マイニング中"],
  voter: ["votes", "投票に参加"],
  down_since: ["down since {0}", "{0}から停止"],
  unseen: ["no answer yet", "応答待ち"],
  stopped: [
    "stopped: its chain contradicts the others",
    "停止: 他のノードと矛盾するチェーン",
  ],
  mute: ["does not sign", "署名していません"],
  recovers: ["recovers", "復旧中"],
  alone: ["cut off from the others", "他のノードから切り離されています"],
  lossy: [
    "loses large packets to another node",
    "他のノードへの大きなパケットが届きません",
  ],
  lossy_link: [
    "Packets of {1} bytes vanish on the way from {0} to another " +
      "node: run perch-node doctor there",
    "{0} から他のノードへの {1} バイトのパケットが届きません。そこで perch-node doctor を実行してください",
  ],
  behind: ["{0} blocks behind", "{0}ブロック遅れ"],
  blocks_made: ["{0} final blocks", "確定ブロック {0}"],
  score_note: [
    "Bars: final blocks that each node made.",
    "バー: 各ノードが作成した確定ブロック数",
  ],
  links_picture: [
    "Links between the nodes; {0} are cut",
    "ノード間の接続。切断: {0}",
  ],
  demo_hint: [
    "Click a line to cut it, a node to kill or restart it.",
    "線をクリックすると切断、ノードをクリックすると停止・再起動します。",
  ],
  kill: ["Kill", "停止"],
  restart: ["Restart", "再起動"],
  isolate: ["Cut off", "切り離す"],
  kill_node: ["Kill {0}", "{0} を停止"],
  restart_node: ["Restart {0}", "{0} を再起動"],
  isolate_node: ["Cut off {0} from all others", "{0} を他のすべてから切り離す"],
  cut_link: ["Cut the link {0} – {1}", "{0} – {1} を切断"],
  join_link: ["Heal all links", "すべて復旧"],
  heal: ["Heal all links", "すべて復旧"],
  split: ["Split the network", "分断する"],
  working: ["Working: {0}", "実行中: {0}"],
  done: [
    "Done: {0}. The nodes notice it within some seconds.",
    "完了: {0}。ノードは数秒以内に気づきます。",
  ],
  // news
  fork: ["Fork at block {0}", "ブロック {0} でフォーク"],
  long_fork: ["Fork from block {0} to {1}", "ブロック {0}〜{1} でフォーク"],
  gave_up: ["healed, {0} blocks given up by", "解消。{0}ブロックを破棄:"],
  gave_up_one: ["healed, 1 block given up by", "解消。1ブロックを破棄:"],
  role: [
    "{0} was elected leader (term {1})",
    "{0} がリーダーに選出されました(任期 {1})",
  ],
  engine: [
    "{0} makes the blocks from {1} on",
    "ブロック {1} 以降は {0} が作成",
  ],
  node_up: ["{0} is up", "{0} が稼働"],
  node_down: ["{0} is down: {1}", "{0} が停止: {1}"],
  alarm: ["Alarm: {0}", "警報: {0}"],
  no_news: [
    "No fork, election or alarm so far.",
    "フォーク、選出、警報はまだありません。",
  ],
  sample: [
    "The network is busy, so the list has only some of them.",
    "取引が多いため、一部のみ表示しています。",
  ],
  some_txs: [
    "{0} of the block's {1} transactions",
    "ブロック内の取引 {1} 件中 {0} 件",
  ],
  no_traffic: ["No transactions yet.", "取引はまだありません。"],
  go_there: ["Show this moment", "この時点を表示"],
  only_refused: ["refused only", "拒否のみ"],
  // operations
  reserve: ["reserves", "予約"],
  confirm: ["confirms", "予約確認"],
  amend: ["changes", "予約変更"],
  extend: ["extends", "予約延長"],
  cancel: ["cancels", "予約取消"],
  request_clearance: ["asks for clearance:", "離着陸許可申請"],
  clear: ["gives clearance:", "離着陸許可"],
  revoke: ["revokes the clearance:", "許可取消"],
  departed: ["reports a take-off:", "離陸"],
  stayed: ["reports that it did not take off:", "離陸せず"],
  abort_take_off: ["aborts the take-off:", "離陸中止"],
  leave_early: ["leaves early:", "出発繰り上げ"],
  end_flight: ["ends the flight elsewhere:", "場外着陸による飛行終了"],
  parked: ["reports a parked aircraft:", "駐機報告"],
  landed: ["reports a landing:", "着陸"],
  vacated: ["reports the pad empty:", "パッド解放"],
  go_around: ["reports a go-around:", "着陸復行"],
  declare_emergency: ["declares an emergency:", "緊急事態宣言"],
  close_pad: ["closes", "パッド閉鎖"],
  report_unusable: ["reports whether a pad is usable", "使用可否の報告"],
  open_pad: ["opens", "パッド再開"],
  set_port_rule: ["sets a rule:", "規則設定"],
  remove_rule: ["removes a rule:", "規則削除"],
  set_price: ["sets a price:", "料金設定"],
  remove_price: ["removes a price:", "料金削除"],
  set_hours: ["sets opening hours:", "運用時間設定"],
  remove_hours: ["removes opening hours:", "運用時間削除"],
  set_holidays: ["changes the holidays of", "祝日設定"],
  set_local_time: ["sets the local time of", "現地時刻設定"],
  report_weather: ["reports the weather at", "天候報告"],
  set_approvals: ["sets how many keys must agree", "必要な鍵の数を変更"],
  set_limits: [
    "raises the limits of the network",
    "ネットワークの上限を引き上げ",
  ],
  withdraw: ["withdraws an approval", "同意の撤回"],
  lend_aircraft: ["lends or takes back an aircraft", "機体の貸出・返却"],
  describe_aircraft: ["describes an aircraft", "機体情報登録"],
  // a port's rules and prices
  port_title: ["Rules and prices of {0}", "{0} の規則と料金"],
  port: ["Port", "ポート"],
  rule: ["Rule", "規則"],
  rules: ["Rules", "規則"],
  hours: ["Opening hours", "運用時間"],
  only_if: ["for requests with {0}", "対象の条件: {0}"],
  week: ["The coming week", "今後1週間"],
  week_note: [
    "By the port's clock, for tier 0. Rules about the aircraft, " +
      "the traffic or the weather can refuse in these times.",
    "ポートの現地時刻、優先度 0 の場合です。この時間内でも、機体、混雑、" +
      "天候の規則で拒否されることがあります。",
  ],
  week_pad: ["Pad {0}", "パッド {0}"],
  week_others: ["Other pads", "その他のパッド"],
  week_closed: ["closed", "休止"],
  holidays: ["Next holidays", "今後の祝日"],
  lacking_year: [
    "The holidays of {0} are missing, so requests that depend " +
      "on them are refused.",
    "{0} 年の祝日が未登録のため、祝日に左右される申請は拒否されます。",
  ],
  price: ["Price", "料金"],
  quote: ["Quote", "見積もり"],
  hourly: ["An hour of overstay", "超過駐機(1時間)"],
  notice: ["Free to give back", "無料で返却できる期限"],
  minutes_ahead: ["{0} minutes ahead", "{0} 分前まで"],
  until_start: ["until the start", "開始まで"],
  prices: ["Prices", "料金"],
  no_policy: [
    "This port has no rules and no prices.",
    "このポートには規則も料金もありません。",
  ],
  no_answer: ["The server does not answer.", "サーバーが応答しません。"],
  no_price: ["This price cannot be computed", "この料金を計算できません"],
  not_known: ["Not known", "不明な値"],
  forbidden: ["forbidden by a rule", "規則により予約不可"],
  forbidden_note: [
    "Existing reservations stay. A rule may admit higher " +
      "tiers, and never refuses an emergency.",
    "既存の予約は有効です。優先度の高い予約は認められる場合があります。" +
      "緊急事態は拒否されません。",
  ],
  only_pad: ["only pad {0}", "パッド {0} のみ"],
  from: ["from {0}", "{0} から"],
  until: ["until {0}", "{0} まで"],
  ended: ["ended {0}", "{0} に終了"],
  by_authority: ["set by the authority", "管理者が設定"],
  local_time: ["Local time", "現地時刻"],
  weather: ["Weather", "天候"],
  wind: ["wind {0} m/s", "風速 {0} m/s"],
  gust: ["gusts {0} m/s", "最大瞬間風速 {0} m/s"],
  rain: ["rain {0} mm/h", "雨量 {0} mm/h"],
  visibility: ["visibility {0} m", "視程 {0} m"],
  measured: ["measured {0}", "{0} 観測"],
  // proposals
  proposals: [
    "Changes that wait for more keys of the authority",
    "管理者の同意を待っている変更",
  ],
  agreed: [
    "{0} of {1} keys have agreed: {2}. Others can agree until {3}.",
    "{1}個中{0}個の鍵が同意済み: {2}。期限は {3} です。",
  ],
  to_withdraw: [
    "A key takes its approval back with: perch-wallet withdraw {0}",
    "同意を撤回するには: perch-wallet withdraw {0}",
  ],
  more_ops: ["and {0} more operations", "ほかに {0} 件の操作"],
  ops_unknown: [
    "This server began later and lacks the operations: " +
      "see perch-wallet proposals",
    "このサーバーの起動前の提案です。内容は perch-wallet proposals で確認してください",
  ],
  // refusals and reservations
  asked_for: ["{0} asked for {1} {2}, {3}", "{0} の申請: {1} {2}、{3}"],
  in_the_way: ["In the way", "重なっている予約"],
  next_free: ["Free instead", "空いている枠"],
  confidential: ["a confidential reservation", "非公開の予約"],
  in_block: ["In block {0}", "ブロック {0}"],
  close: ["Close", "閉じる"],
  hash: ["Hash", "ハッシュ"],
  time: ["Time", "時刻"],
  proof: ["Proof", "証明"],
  proof_yes: [
    "signed by a quorum, verified by this server",
    "定足数が署名し、このサーバーが検証済み",
  ],
  proof_no: [
    "none yet: a node reports this block",
    "まだありません: ノードの報告のみ",
  ],
  state: ["State", "状態"],
  operator: ["Operator", "運航者"],
  aircraft: ["Aircraft", "機体"],
  held: ["held", "仮予約"],
  confirmed: ["reserved", "予約済み"],
  cleared: ["cleared", "許可済み"],
  occupied: ["on the pad", "使用中"],
  is_parked: ["parked", "駐機中"],
  overstay: ["overstays", "超過使用"],
  contingent: ["emergency", "緊急"],
  in_doubt: ["In doubt", "確認が必要"],
  disputed: [
    "a port reports that it is on the ground there",
    "地上にいるとの報告あり",
  ],
  flies_to: ["(but it flies to {0})", "(台帳では {0} へ飛行中)"],
  waitlisted: ["waits for a slot", "空き待ち"],
  closed: ["closed", "閉鎖"],
  unusable: ["unusable", "使用不可"],
  blocked: ["blocked", "使用不可"],
  no_ports: [
    "This network has no ports.",
    "このネットワークにポートはありません。",
  ],
  search: ["Name begins with", "名前の先頭"],
  ports_found: ["Ports {0}–{1} of {2}", "ポート {2} 件中 {0}–{1} 件"],
  ports_in_view: [
    "Ports {0}–{1} of {2} on the map",
    "地図内のポート {2} 件中 {0}–{1} 件",
  ],
  none_found: ["None of {0} ports", "ポート {0} 件中 該当なし"],
  previous_ports: ["Previous", "前へ"],
  next_ports: ["Next", "次へ"],
  map_part: [
    "Move the map to see the pads of other ports. A number counts " +
      "several of the {0} ports; a filled dot is in the timetable.",
    "地図を動かすと他のポートのパッドを表示します。数字は全{0}ポートのうち" +
      "その付近にある数、塗りつぶした点は時刻表にあるポートです。",
  ],
  map_keys: [
    "Arrows move the map, + and − zoom, 0 shows all ports.",
    "矢印キーで移動、+ と − で拡大・縮小、0 で全ポートを表示します。",
  ],
  zoom_in: ["Zoom in", "拡大"],
  zoom_out: ["Zoom out", "縮小"],
  zoom_all: ["Show all ports", "すべてのポートを表示"],
  in_flight: [
    "Aircraft are drawn where the timetable expects them.",
    "機体の位置は予定からの推定です。",
  ],
  schematic: [
    "Schematic: the ports have no coordinates.",
    "模式図: ポートに座標がありません。",
  ],
  map_text: ["{0}: {1} clearances, {2} arriving", "{0}: 許可 {1}、到着中 {2}"],
  // time line
  live: ["Live", "ライブ"],
  go_live: ["Back to live", "ライブに戻る"],
  past: ["You see the past: {0}", "過去を表示中: {0}"],
  pause: ["Pause", "一時停止"],
  play: ["Play", "再生"],
  back: ["One step back", "1つ前へ"],
  forward: ["One step forward", "1つ先へ"],
  moment: ["Moment", "時点"],
  utc: ["UTC", "UTC"],
  keys: [
    "Space: pause. ← →: step. L: live.",
    "スペース: 一時停止。← →: 1つ移動。L: ライブ。",
  ],
  to_desk: ["Book a flight", "フライトを予約"],
  skip: ["Skip to the chain", "チェーンへ移動"],
  about: [
    "Drone ports of different companies share this ledger of " +
      "reservations. Each box is a block of it, in the colour of the " +
      "node that made it.",
    "運営会社の異なるドローンポートが共有する予約台帳です。" +
      "箱はブロック、色は作成したノードを表します。",
  ],
};

// Add the texts of another page, or replace some.
export const addWords = (words) => Object.assign(WORDS, words);

const read = (name) => {
  try {
    return localStorage.getItem(name);
  } catch {
    return null;
  }
};
const write = (name, value) => {
  try {
    localStorage.setItem(name, value);
  } catch {
    // Without storage, the choice lasts until the page is closed.
  }
};

export const settings = {
  language:
    read("language") ?? (navigator.language.startsWith("ja") ? "ja" : "en"),
  utc: read("utc") === "yes",
};

export function change(name, value) {
  settings[name] = value;
  write(name, typeof value === "boolean" ? (value ? "yes" : "no") : value);
}

export function say(word, ...values) {
  const text = WORDS[word]?.[settings.language === "ja" ? 1 : 0] ?? word;
  return text.replace(/\{(\d)\}/g, (_, i) => values[i]);
}

// Return what an operation does. An empty expression removes its rule or price.
export const kindText = (op) =>
  say(
    op.expression !== ""
      ? op.kind
      : ({set_price: "remove_price", set_hours: "remove_hours"}[op.kind] ??
          "remove_rule"),
  );

// A parked aircraft rests at home or waits for its next leg, and does not overstay.
export const isParked = ({state, until}) => state === "occupied" && until > 0;

export const stateText = (r) => say(isParked(r) ? "is_parked" : r.state);

// Return the words of a rule's owner, who need not have written Japanese ones.
export const ownerWords = (rule) =>
  rule.is_price
    ? say("no_price")
    : (settings.language === "ja" && rule.text_ja) || rule.text;

export const ruleText = (rule) => `${rule.name}: ${ownerWords(rule)}`;

// ---- numbers and times ----

const formats = new Map();
function format(kind, options) {
  const key = [
    kind.name,
    settings.language,
    settings.utc,
    JSON.stringify(options),
  ].join();
  if (!formats.has(key)) formats.set(key, new kind(settings.language, options));
  return formats.get(key);
}

export const number = (value) =>
  format(Intl.NumberFormat, {maximumFractionDigits: 1}).format(value);

// Return two digits of a number from 1 on, with a prefix for its unit: 1.2k.
export function metric(value) {
  const [digits, exponent] = value.toExponential(1).split("e").map(Number);
  return (
    Number(`${digits}e${exponent % 3}`) +
    ["", ..."kMGTPE"][Math.floor(exponent / 3)]
  );
}

export function clock(time, seconds = false) {
  return format(Intl.DateTimeFormat, {
    hour: "2-digit",
    minute: "2-digit",
    ...(seconds ? {second: "2-digit"} : {}),
    hourCycle: "h23",
    ...(settings.utc ? {timeZone: "UTC"} : {}),
  }).format(time);
}

// The ledger admits later times than a Date can hold.
export const date = (time) =>
  format(Intl.DateTimeFormat, {
    dateStyle: "medium",
    timeStyle: "short",
    hourCycle: "h23",
    ...(settings.utc ? {timeZone: "UTC"} : {}),
  }).format(Math.min(time, 8e15));

// Return the date on a clock that is so many minutes east of UTC.
export const dateAt = (time, minutes) =>
  format(Intl.DateTimeFormat, {
    dateStyle: "medium",
    timeStyle: "short",
    hourCycle: "h23",
    timeZone: "UTC",
  }).format(Math.min(time + 60000 * minutes, 8e15));

// Return a day like "Sat, Dec 26" at a place that is so many minutes east of UTC.
export const dayAt = (time, minutes) =>
  format(Intl.DateTimeFormat, {
    weekday: "short",
    month: "short",
    day: "numeric",
    timeZone: "UTC",
  }).format(time + 60000 * minutes);

export const money = ({price, currency}) =>
  `${number(price)} ${currency}`.trim();

export const span = (start, end) => clock(start) + "–" + clock(end);

export function duration(ms) {
  if (ms < 1000)
    return (
      number(
        Math.round(ms * 10) / 10 >= 10
          ? Math.round(ms)
          : Math.round(ms * 10) / 10,
      ) + " ms"
    );
  return number(Math.round(ms / 100) / 10) + " s";
}

// A time that is left, like 0:42.
export function countdown(ms) {
  const seconds = Math.max(0, Math.ceil(ms / 1000));
  return Math.floor(seconds / 60) + ":" + String(seconds % 60).padStart(2, "0");
}
