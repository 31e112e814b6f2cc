// The texts of the stories, in English and Japanese. For page 2 of the story
// `fork`, fork_page2 explains, fork_seen2 says what has happened, and fork_act2
// is the button.
import {addWords} from "./web.js";

addWords({
  stories: ["Stories", "レッスン"],
  stories_note: [
    "New here? The first one takes a minute.",
    "はじめての方は最初のレッスンからどうぞ。1分ほどです。",
  ],
  next_page: ["Next", "次へ"],
  next_story: ["Next story", "次のレッスンへ"],
  again: ["From the start", "やり直す"],
  leave: ["Close the story", "レッスンを閉じる"],
  watch: ["Watch the picture…", "図を見ていてください…"],
  paused: [
    "The run is paused. Press ▶ below.",
    "一時停止中です。下の ▶ を押してください。",
  ],
  astray: [
    "This run has taken another course than the story. Go back in " +
      "time, or begin from the start.",
    "レッスンとは違う展開になりました。時間を戻すか、やり直してください。",
  ],
  guessed: ["Right. ", "正解です。"],
  not_guessed: ["It went differently. ", "結果は予想と違いました。"],

  fork_title: ["Two miners and a fork", "2人のマイナーとフォーク"],
  fork_page1: [
    "A and B are miners. Each box is a block of reservations, in " +
      "the colour of its maker. A miner that finds a block sends it to the " +
      "other, and both build on it.",
    "A と B はマイナーです。箱は予約をまとめたブロックで、色は作成者を表します。" +
      "ブロックを見つけたマイナーは相手に送り、2人ともその続きを作ります。",
  ],
  fork_seen1: ["The chain has {0} blocks.", "チェーンは現在{0}ブロックです。"],
  fork_act1: ["Cut the link between them", "2人の間の接続を切る"],
  fork_page2: [
    "Without the link, neither gets the other's blocks. Each " +
      "goes on mining on its own newest block.",
    "接続がないと、相手のブロックは届きません。" +
      "それぞれが自分の最新ブロックの続きを掘り続けます。",
  ],
  fork_seen2: [
    "A fork! Blocks that only A has: {0}. Only B: {1}. They stay " +
      "hollow, because a final block needs both signatures.",
    "フォークです! A だけのブロックが{0}個、B だけのブロックが{1}個あります。" +
      "確定には2人の署名が必要なので、どれも白抜き(未確定)のままです。",
  ],
  fork_page3: [
    "The two branches may give one pad to different drones. What " +
      "happens when the link comes back? Your guess heals it.",
    "2本の枝は、同じパッドを別々のドローンに割り当てているかもしれません。" +
      "接続が戻るとどうなるでしょう? 予想を選ぶと接続が戻ります。",
  ],
  fork_seen3: [
    "A's branch: {0}. B's branch: {1}.",
    "A の枝: {0}ブロック、B の枝: {1}ブロック。",
  ],
  fork_guess1: ["The branches are merged", "2本の枝が1本に統合される"],
  fork_guess2: [
    "One branch wins, the other is reverted",
    "片方が勝ち、もう片方は取り消される",
  ],
  fork_guess3: ["Both branches stay", "2本とも残る"],
  fork_answer: [
    "{0} gave up its branch (blocks reverted: {1}), and took the " +
      "one with more work. So a mined block is no promise until it is final.",
    "{0} は自分の{1}ブロックを捨て、計算量の多い枝に乗り換えました。" +
      "採掘されたブロックも、確定するまでは当てにできません。",
  ],

  leader_title: ["The leader dies", "リーダーが倒れる"],
  leader_page1: [
    "Here one elected node, the leader, makes all blocks. It " +
      "has a ring around it. A block is final when three of the five nodes " +
      "have signed it.",
    "ここでは、選挙で選ばれたリーダー(輪の付いたノード)がすべてのブロックを" +
      "作ります。5台中3台が署名するとブロックは確定します。",
  ],
  leader_seen1: ["{0} leads.", "リーダーは {0} です。"],
  leader_act1: ["Kill the leader", "リーダーを停止する"],
  leader_page2: [
    "The others get no more heartbeats. Each waits for a random " +
      "time. The first to lose patience asks for votes: watch for diamonds.",
    "ほかのノードにハートビートが届かなくなります。各ノードはランダムな時間だけ" +
      "待ち、最初に待ちきれなくなったノードが立候補します。ひし形に注目してください。",
  ],
  leader_seen2: [
    "{0} has won the election of term {1}.",
    "{0} が任期 {1} の選挙に当選しました。",
  ],
  leader_page3: [
    "The old leader still has its disk. What happens when it " +
      "restarts? Your guess restarts it.",
    "元のリーダーのディスクは無事です。再起動するとどうなるでしょう? " +
      "予想を選ぶと再起動します。",
  ],
  leader_seen3: [
    "{0} is down, and the chain is final up to block {1}.",
    "{0} は停止中です。チェーンはブロック {1} まで確定しています。",
  ],
  leader_guess1: ["It leads again", "リーダーに返り咲く"],
  leader_guess2: ["There are two leaders", "リーダーが2人になる"],
  leader_guess3: ["It follows, and catches up", "フォロワーになって追いつく"],
  leader_answer: [
    "{0} follows {1}, and has the final blocks up to {2}. A " +
      "newer term always beats an older one.",
    "{0} は {1} に従い、ブロック {2} まで追いつきました。" +
      "新しい任期は、常に古い任期より優先されます。",
  ],
  leader_again: [
    "{0} leads again, but only because it won a new election.",
    "{0} が再びリーダーになりました。ただし、新しい選挙に勝ったからです。",
  ],

  three_title: ["Three of five are cut off", "5台中3台が切り離される"],
  three_page1: [
    "Five nodes, and a final block needs three signatures. Now " +
      "a cable breaks: the leader keeps one follower, and the other three " +
      "reach only each other.",
    "ノードは5台、確定には3台の署名が必要です。ここで回線が切れます。" +
      "リーダー側に残るのは1台だけで、ほかの3台は互いにしか通信できません。",
  ],
  three_seen1: ["{0} leads.", "リーダーは {0} です。"],
  three_act1: ["Cut off three nodes", "3台を切り離す"],
  three_page2: [
    "No node can tell a broken link from a dead neighbour. Each " +
      "side can only count the votes that it gets.",
    "回線が切れたのか、相手が停止したのか、ノードには区別できません。" +
      "できるのは、届いた票を数えることだけです。",
  ],
  three_seen2: [
    "{0} are a majority: final up to block {1}. {2} are stuck " +
      "at block {3}.",
    "{0} は過半数なので、ブロック {1} まで確定しました。" +
      "{2} はブロック {3} で止まっています。",
  ],
  three_page3: [
    "One of the three loses its links, too. All nodes run, in " +
      "groups of two, two and one. What happens? Your guess cuts it off.",
    "3台のうち1台も孤立します。全ノードが動いたまま、2台・2台・1台に分かれます。" +
      "どうなるでしょう? 予想を選ぶと切り離します。",
  ],
  three_seen3: ["{1} leads the group {0}.", "{0} のリーダーは {1} です。"],
  three_guess1: ["The leader's group goes on", "リーダーのいる組が続ける"],
  three_guess2: [
    "Each group makes its own final blocks",
    "組ごとに別々のブロックが確定する",
  ],
  three_guess3: ["Nothing becomes final", "何も確定しなくなる"],
  three_answer: [
    "The chain stands still at block {0}. Requests that wait: " +
      "{1}. No group has three votes. Perch would rather stop than give one " +
      "pad to two drones.",
    "チェーンはブロック {0} で止まり、{1}件の申請が待っています。どの組にも3票が" +
      "ありません。Perch は、1つのパッドを2機に割り当てるより止まるほうを選びます。",
  ],

  byzantine_title: ["A Byzantine node among four", "4台の中のビザンチンノード"],
  byzantine_page1: [
    "These four nodes take turns to propose a block, and " +
      "vote on it twice. Each vote needs three of the four. Now one of them " +
      "turns bad.",
    "この4台は順番にブロックを提案し、2回ずつ投票します。どちらの投票にも" +
      "4台中3台の賛成が必要です。ここで1台が裏切ります。",
  ],
  byzantine_seen1: [
    "The chain is final up to block {0}.",
    "チェーンはブロック {0} まで確定しています。",
  ],
  byzantine_act1: ["Let D stay silent", "D を沈黙させる"],
  byzantine_page2: [
    "The simplest attack is to say nothing. When it is " +
      "the Byzantine node's turn, the others wait for a while. Then the next " +
      "node proposes.",
    "いちばん簡単な攻撃は、何も言わないことです。ビザンチンノードの番になると、" +
      "ほかのノードはしばらく待ち、次のノードが提案します。",
  ],
  byzantine_seen2: [
    "{0} is silent, and {1} more blocks are final.",
    "{0} は沈黙していますが、さらに{1}ブロックが確定しました。",
  ],
  byzantine_page3: [
    "Now the Byzantine node sends one block to some nodes " +
      "and another to the rest, and votes for both. What happens? Your guess " +
      "starts the lie.",
    "今度はビザンチンノードが相手によって違うブロックを送り、両方に投票します。" +
      "どうなるでしょう? 予想を選ぶと嘘が始まります。",
  ],
  byzantine_seen3: [
    "The Byzantine node is {0}.",
    "ビザンチンノードは {0} です。",
  ],
  byzantine_guess1: ["Both blocks become final", "両方のブロックが確定する"],
  byzantine_guess2: [
    "The honest nodes keep one chain",
    "正直なノードは1本のチェーンを保つ",
  ],
  byzantine_guess3: [
    "The network stops for good",
    "ネットワークが止まったままになる",
  ],
  byzantine_answer: [
    "The Byzantine node made a second block {0}. Still {1} " +
      "have one chain, final up to block {2}. Any two groups of three share " +
      "an honest node, and it votes for only one block.",
    "ビザンチンノードは高さ {0} で2つ目のブロックを作りました。それでも {1} のチェーンは" +
      "1本で、ブロック {2} まで確定しています。3台の組を2つ選ぶと必ず正直な" +
      "ノードが重なり、そのノードは片方にしか投票しないからです。",
  ],
  byzantine_split: [
    "Two blocks are final at height {0}. Four nodes " +
      "tolerate only one faulty node, and this run had more.",
    "高さ {0} で2つのブロックが確定しました。4台で耐えられる不正は1台までですが、" +
      "この実験ではそれを超えました。",
  ],

  disk_title: ["A lost disk that votes", "記憶を失ったノードの一票"],
  disk_page1: [
    "With three nodes, two are a majority. Any two majorities " +
      "share a node, and its disk keeps what was decided. First, let one " +
      "follower fall behind.",
    "3台なら2台で過半数です。どの過半数どうしにも共通のノードがあり、" +
      "そのディスクが決定を覚えています。まず、フォロワーを1台遅れさせましょう。",
  ],
  disk_seen1: ["{0} leads.", "リーダーは {0} です。"],
  disk_act1: ["Cut off a follower", "フォロワーを1台切り離す"],
  disk_page2: [
    "The other two go on. Then comes bad luck: the leader is cut " +
      "off, and its partner restarts with an empty disk. The partner reaches " +
      "only the node that is behind.",
    "残りの2台は動き続けます。そこへ不運が重なります。リーダーが孤立し、相方は" +
      "空のディスクで再起動します。相方が通信できるのは、遅れているノードだけです。",
  ],
  disk_seen2: [
    "{0}: final up to block {1}. {2}: only up to block {3}.",
    "{0} はブロック {1} まで、{2} はブロック {3} までしか確定していません。",
  ],
  disk_act2: ["Let the bad luck happen", "不運を起こす"],
  disk_page3: [
    "These two would be a majority, but both lack the newest " +
      "blocks. Perch's guard keeps a node with an empty disk from voting. What " +
      "happens without the guard? Your guess switches it off.",
    "この2台は数の上では過半数ですが、どちらも最新のブロックを持っていません。" +
      "Perch の保護機能は、ディスクを失ったノードの投票を止めます。保護機能が" +
      "なければどうなるでしょう? 予想を選ぶと保護機能を外します。",
  ],
  disk_seen3: [
    "{0} recovers and does not vote, so {1} cannot win an election.",
    "{0} は復旧中で投票しないため、{1} は当選できません。",
  ],
  disk_guess1: ["The two go on, and all is well", "2台で問題なく続く"],
  disk_guess2: ["The two wait for the third", "2台は残りの1台を待つ"],
  disk_guess3: [
    "A final block is contradicted",
    "確定済みのブロックと矛盾が起きる",
  ],
  disk_answer: [
    "Two different blocks are final at height {0}, and the " +
      "checker has stopped the run. One pad could now belong to two drones. A " +
      "node that forgets is as dangerous as one that lies.",
    "高さ {0} で異なる2つのブロックが確定し、検査器が実験を止めました。" +
      "1つのパッドが2機に割り当てられかねません。" +
      "忘れるノードは、嘘をつくノードと同じくらい危険です。",
  ],

  order_title: ["Why an order alone is not enough", "順序だけでは足りない理由"],
  order_page1: [
    "Consensus puts requests in one order. It does not look " +
      "into them. Let two operators ask for the same pad and time at once.",
    "合意が決めるのは申請の順序だけで、中身は見ません。" +
      "2人の運航者に、同じパッドの同じ時間を同時に申請させてみましょう。",
  ],
  order_seen1: ["{0} leads.", "リーダーは {0} です。"],
  order_act1: ["Book one pad twice", "同じ枠を同時に予約する"],
  order_page2: [
    "Both requests go into the chain. Then each node executes " +
      "them in that order, by the rules of the contract. They are bold in the " +
      "list of requests.",
    "どちらの申請もチェーンに入ります。各ノードはそれを順番どおり、" +
      "コントラクトの規則に従って実行します。申請の一覧では太字で表示されます。",
  ],
  order_seen2: [
    "Both are final. {0} got the pad {2}, and {1} was refused.",
    "両方とも確定しました。パッド {2} は {0} のものになり、{1} は拒否されました。",
  ],
  order_page3: [
    "A block also states the timetable that results from it. " +
      "What if the leader keeps the order, but claims another result? Your " +
      "guess starts the lie.",
    "ブロックには、実行した結果の予定表も記されます。リーダーが順序は守りつつ、" +
      "違う結果を主張したらどうなるでしょう? 予想を選ぶと嘘が始まります。",
  ],
  order_seen3: ["{0} leads.", "リーダーは {0} です。"],
  order_guess1: [
    "The others believe their leader",
    "ほかのノードは信じてしまう",
  ],
  order_guess2: [
    "The others notice, and replace it",
    "ほかのノードが見抜いて交代させる",
  ],
  order_guess3: [
    "The network stops for good",
    "ネットワークが止まったままになる",
  ],
  order_answer: [
    "{1} executed the block of {0}, and got another result. Now " +
      "{2} leads. A node signs only a result that it has computed itself.",
    "{1} が {0} のブロックを実行すると、結果が合いませんでした。今のリーダーは " +
      "{2} です。ノードは、自分で計算して確かめた結果にしか署名しません。",
  ],
  order_evidence: [
    "{1} saw that {0} signed another result than the one that " +
      "they had computed. Now {2} leads.",
    "{1} は、{0} が署名した結果が自分の計算と違うことに気づきました。" +
      "今のリーダーは {2} です。",
  ],
});
