// run/site/theme/search.js -- answers the queries of the theme's search field.
//
// It replaces the theme's worker, which cannot start from file://, finds no word
// in Japanese text, and in release 8 gives all pages the same weight. The manual
// is small enough to be scanned for each query.
{
  // The messages of the theme's releases 8 and 9.
  const [SETUP, READY, QUERY, RESULT] = [0, 1, 2, 3];
  // By the kind that make_site.py gives each page.
  const WEIGHTS = {guide: 1, background: 0.55, generated: 0.1};
  // A Japanese query finds English pages too, but a Japanese page comes first.
  const JAPANESE_PAGE_WEIGHT = 2;
  const STOP_WORDS = new Set(
    "a an and are as at be by can do does for how i if in is it my no not of on or the to what with".split(
      " ",
    ),
  );
  // Words that people type, and patterns for the manual's own terms.
  const SYNONYMS = new Map([
    ["authentication", "sign.in\\b"],
    ["blacklist", "ban\\b"],
    ["classroom", "class\\b|lesson"],
    ["diversion", "divert"],
    ["excel", "spreadsheet"],
    ["halted", "stalled|stopped"],
    ["license", "licence"],
    ["login", "sign.in\\b"],
    ["maintenance", "repair"],
    ["refund", "cancellation fee"],
    ["reschedule", "delay|move\\b"],
    ["takeoff", "take.off"],
    ["timezone", "time zone"],
    ["validator", "voter|node"],
    ["waitlist", "waiting list"],
    // Most guides exist only in English. A key is one match of WORD, so it has
    // at most two kanji. These are the words of dispatchers and pilots.
    ["予約", "book|reserv"],
    ["変更", "change|move\\b"],
    ["遅延", "遅らせ|delay|late\\b"],
    ["遅刻", "late\\b"],
    ["キャンセル", "cancel"],
    ["取消", "cancel"],
    ["欠航", "cancel"],
    ["返金", "cancellation fee"],
    ["離陸", "take.off"],
    ["着陸", "land"],
    ["許可", "clearance"],
    ["ダイバート", "divert"],
    ["緊急", "emergency"],
    ["バッテリー", "battery"],
    ["機体", "aircraft"],
    ["ドローン", "drone|aircraft"],
    ["紛失", "lost"],
    // The words of a port's owner.
    ["ポート", "port\\b"],
    ["パッド", "pad"],
    ["料金", "price|fees?\\b"],
    ["売上", "revenue"],
    ["明細", "statement"],
    ["請求", "invoice|statement"],
    ["営業", "opening"],
    ["時間", "hours|time"],
    ["夜間", "night"],
    ["風速", "wind\\b"],
    ["強風", "wind\\b"],
    ["重量", "weight"],
    ["制限", "limit"],
    ["拒否", "refus"],
    ["閉鎖", "closure|close\\b"],
    ["点検", "repair"],
    ["メンテナンス", "repair"],
    // The words of a node's operator.
    ["ノード", "node"],
    ["ブロック", "block"],
    ["ディスク", "disk"],
    ["容量", "space|full\\b"],
    ["障害", "troubleshoot|down\\b"],
    ["故障", "fault|broken|lost"],
    ["停止", "stop"],
    ["バックアップ", "backup"],
    ["復旧", "recover|restore"],
    ["復元", "restore"],
    ["リストア", "restore"],
    ["監視", "monitor"],
    ["アラート", "alert"],
    ["ログ", "logs?\\b"],
    ["時刻", "clock"],
    ["鍵", "key"],
    ["インストール", "install"],
    ["アップグレード", "upgrade"],
    ["更新", "upgrade"],
    ["アップデート", "upgrade"],
    ["バージョンアップ", "upgrade"],
    ["ロールバック", "rollback|roll back"],
    // The words of an integrator.
    ["認証", "sign.in\\b|authenticat"],
    ["ログイン", "sign.in\\b"],
    ["通知", "notif|get a message"],
    ["接続", "connect"],
    ["トピック", "topic"],
    ["シミュレータ", "simulator"],
    ["シミュレーター", "simulator"],
    // The words of a teacher.
    ["授業", "lesson|teach"],
    ["演習", "exercise"],
    ["デモ", "demo"],
    ["合意", "consensus|engine"],
    ["コンセンサス", "consensus"],
    ["アルゴリズム", "engine"],
    ["比較", "compar"],
    ["分断", "partition"],
    ["ビザンチン", "byzantine"],
    ["ライセンス", "licence"],
  ]);
  const JAPANESE = /[\u3040-\u9fff]/;
  // Japanese has no spaces, but its nouns are runs of kanji or of katakana.
  const WORD = /\w+|[\u4e00-\u9fff]{1,2}|[\u30a1-\u30fa\u30fc]+/g;
  const TEASER_SIZE = 240;
  const USUAL_SIZE = 1000; // of a section, in characters

  /** Return a pattern for a word and its other forms: "landed" finds "landing". */
  const formsOf = (word) => {
    if (JAPANESE.test(word)) return word;
    const stem = word.replace(/(?<=\w{4})(ing|ed|es|e)$|(?<=\w\w[^s])s$/, "");
    return `(?<![a-z0-9])${stem.replace(/(?<=\w{3})([lp])\1$/, "$1")}[a-z]*`;
  };

  const patternOf = (word) =>
    SYNONYMS.has(word)
      ? `(?:${formsOf(word)}|(?<![a-z])(?:${SYNONYMS.get(word)}))`
      : formsOf(word);

  const wordsOf = (query) => {
    const all = query.normalize("NFKC").toLowerCase().match(WORD) ?? [];
    const rare = all.filter((word) => !STOP_WORDS.has(word));
    return rare.length > 0 ? rare : all;
  };

  /** Rate each section for a pattern. This is BM25, with a bonus for headings. */
  const rate = (sections, pattern) => {
    const expression = new RegExp(pattern, "gi");
    const ratings = sections.map(({title, text}) => {
      const count = text.match(expression)?.length ?? 0;
      const inTitle = title.match(expression)?.join("").length ?? 0;
      const bonus = inTitle > 0 ? 1 + inTitle / title.length : 0;
      return bonus + count / (count + 1 + text.length / USUAL_SIZE);
    });
    const rarity = Math.log(
      1 + sections.length / (1 + ratings.filter(Boolean).length),
    );
    return ratings.map((rating) => rating * rarity);
  };

  /** Return the sections that have one of the words, the best one first. */
  const rank = (sections, words) => {
    const patterns = words.map(patternOf);
    const byWord = patterns.map((pattern) => rate(sections, pattern));
    const byPhrase = rate(sections, patterns.join(".{0,6}"));
    const isJapanese = words.some((word) => JAPANESE.test(word));

    const found = sections.map((section, i) => {
      const ratings = byWord.map((each) => each[i]).filter(Boolean);
      const sum = ratings.reduce((a, b) => a + b, byPhrase[i]);
      // A code like slot_taken leads to its own entry, although that is generated.
      const isEntry = words[0].includes("_") && section.title === words[0];
      const weight = isEntry ? 1 : WEIGHTS[section.kind];
      const language =
        isJapanese && section.location.includes(".ja.")
          ? JAPANESE_PAGE_WEIGHT
          : 1;
      return {
        ...section,
        score: sum * weight * language * (ratings.length / words.length) ** 3,
        terms: Object.fromEntries(
          words.map((word, k) => [word, byWord[k][i] > 0]),
        ),
      };
    });
    return found
      .filter(({score}) => score > 0)
      .sort((a, b) => b.score - a.score);
  };

  /** Return the part of a text around its first match, as HTML. */
  const teaser = (text, expression) => {
    const start =
      text.length > TEASER_SIZE ? Math.max(0, text.search(expression) - 60) : 0;
    const html = text
      .slice(start, start + TEASER_SIZE)
      .split(expression)
      .map((part) => part.replaceAll("&", "&amp;").replaceAll("<", "&lt;"))
      .map((part, i) => (i % 2 === 1 ? `<mark>${part}</mark>` : part));
    return (start > 0 ? "…" : "") + html.join("");
  };

  /** Return a list of sections for each page. The theme needs the page's top in it. */
  const search = (sections, query) => {
    const words = wordsOf(query);
    if (words.length === 0) return [];

    const expression = new RegExp(`(${words.map(patternOf).join("|")})`, "i");
    const shown = (section) => ({
      ...section,
      title: teaser(section.title, expression),
      text: teaser(section.text, expression),
    });
    const pages = new Map();
    for (const section of rank(sections, words)) {
      const page = section.location.split("#")[0];
      pages.set(page, [...(pages.get(page) ?? []), section]);
    }

    return [...pages].map(([page, found]) => {
      const isTop = ({location}) => location === page;
      if (!found.some(isTop))
        found.push({...sections.find(isTop), text: "", score: 0, terms: {}});
      return found.map(shown);
    });
  };

  window.Worker = class extends EventTarget {
    postMessage({type, data}) {
      const answer = (message) =>
        setTimeout(() =>
          this.dispatchEvent(new MessageEvent("message", {data: message})),
        );
      if (type === SETUP) answer({type: READY});
      if (type === QUERY)
        answer({
          type: RESULT,
          data: {items: search(window.__index.docs, data)},
        });
    }
  };
}
