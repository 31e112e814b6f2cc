// run/site/theme/search.js -- answers the queries of the theme's search field.
//
// It replaces the theme's worker, which cannot start from file://, finds no word
// in Japanese text, and in release 8 gives all pages the same weight. The manual
// is small enough to be scanned for each query.
{
  // The messages of the theme's releases 8 and 9.
  const [SETUP, READY, QUERY, RESULT] = [0, 1, 2, 3];
  // By the kind that make_site.py gives each page.
  const WEIGHTS = {
    guide: 1,
    tutorial: 0.75,
    background: 0.55,
    project: 0.15,
    generated: 0.1,
  };
  // A Japanese query finds English pages too, but a Japanese page comes first.
  const JAPANESE_PAGE_WEIGHT = 2;
  // A word in the title of a page counts for each of the page's sections.
  const PAGE_TITLE_RATING = 0.4;
  // A section with the typed word comes before a section with its synonym.
  const SYNONYM_WEIGHT = 0.8;
  const STOP_WORDS = new Set(
    `a an and are as at be by can could did do does for from get has have how i if in
    is it me my no of on or our perch should that the there this to vs was we
    what when where which why will with you
    一覧 可能 場合 対応 手順 方法`.split(/\s+/),
  );
  const JAPANESE = /[\u3040-\u9fff]/;
  const TEASER_SIZE = 240;
  const USUAL_SIZE = 1000; // of a section, in characters

  /** Return a word without its ending: "landed" and "landing" become "land". */
  const stemOf = (word) =>
    word
      .replace(/(?<=\w{4})(ing|ed|es|e)$|(?<=\w\w[^s])s$/, "")
      .replace(/(?<=\w{3})([lp])\1$/, "$1");

  const SYNONYMS = new Map(
    Object.entries(window.SYNONYMS).flatMap(([words, terms]) =>
      words.split(" ").map((word) => [stemOf(word), terms]),
    ),
  );
  // Japanese has no spaces. A word is the longest one that has a synonym, or else
  // two kanji, or a run of katakana.
  const WORD = new RegExp(
    [...SYNONYMS.keys()]
      .filter((word) => JAPANESE.test(word))
      .sort((a, b) => b.length - a.length)
      .concat("\\w+", "[\u4e00-\u9fff]{1,2}", "[\u30a1-\u30fa\u30fc]+")
      .join("|"),
    "g",
  );

  /** Return a pattern for a word's forms. "app" finds "apps", but not "apply". */
  const formsOf = (word) => {
    if (JAPANESE.test(word)) return word;
    const stem = stemOf(word);
    const ending = stem.length > 3 ? "[a-z]*" : "(?:s|.?ed|.?ing)?(?![a-z])";
    // The manual writes "synchronise", but many people type "synchronize".
    return `(?<![a-z0-9])${stem.replace(/(?<=\w{3})iz/, "i[sz]")}${ending}`;
  };

  /** Return a pattern for a word's forms and its synonyms. */
  const patternOf = (word) => {
    const terms = SYNONYMS.get(stemOf(word));
    return terms
      ? `(?:${formsOf(word)}|(?<![a-z])(?:${terms}))`
      : formsOf(word);
  };

  const isMeaningful = (word) =>
    !STOP_WORDS.has(word) && (word.length > 1 || SYNONYMS.has(word));

  const wordsOf = (query) => {
    const text = query.normalize("NFKC").toLowerCase();
    const all = text.replace(/\w+n['’]t\b|cannot/g, "not").match(WORD) ?? [];
    return all.some(isMeaningful) ? all.filter(isMeaningful) : all;
  };

  const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

  /** Rate each section for a pattern. This is BM25, with a bonus for headings. */
  const rate = (sections, pattern) => {
    const expression = new RegExp(pattern, "gi");
    return sections.map(({title, text}) => {
      const count = text.match(expression)?.length ?? 0;
      const inTitle = title.match(expression)?.join("").length ?? 0;
      const bonus = inTitle > 0 ? 1 + inTitle / title.length : 0;
      return bonus + count / (count + 1 + text.length / USUAL_SIZE);
    });
  };

  /** Return the weight of a word, which is high if few sections have the word. */
  const rarityOf = (ratings) =>
    Math.log(1 + ratings.length / (1 + ratings.filter(Boolean).length));

  const pageOf = ({location}) => location.split("#")[0];

  /** Rate each section for a word and its synonyms, and for its page's title. */
  const rateWord = (sections, word) => {
    const expression = new RegExp(patternOf(word), "i");
    const titled = new Set(
      sections
        .filter(({title}) => expression.test(title))
        .map(({location}) => location),
    );
    const typed = rate(sections, formsOf(word));
    const all = rate(sections, patternOf(word));
    const ratings = sections.map((section, i) =>
      Math.max(
        typed[i],
        all[i] * SYNONYM_WEIGHT,
        titled.has(pageOf(section)) ? PAGE_TITLE_RATING : 0,
      ),
    );
    return {ratings, rarity: rarityOf(all), titled};
  };

  /** Return the sections that have one of the words, the best one first. */
  const rank = (sections, words) => {
    const byWord = words.map((word) => rateWord(sections, word));
    const byPhrase = rate(sections, words.map(patternOf).join(".{0,6}"));
    const phraseRarity = words.length > 1 ? rarityOf(byPhrase) : 0;
    const isJapanese = words.some((word) => JAPANESE.test(word));

    const found = sections.map((section, i) => {
      const present = byWord.filter(({ratings}) => ratings[i] > 0);
      const rating =
        sum(present.map(({ratings, rarity}) => ratings[i] * rarity)) +
        byPhrase[i] * phraseRarity;
      const coverage = present.length / words.length;
      // A code like slot_taken leads to its own entry, although that is generated.
      const isEntry = words[0].includes("_") && section.title === words[0];
      // So does a query for a generated page's title, such as "error codes".
      const isNamed =
        section.kind === "generated" &&
        !section.location.includes("#") &&
        byWord.filter(({titled}) => titled.has(section.location)).length > 1;
      const weight = isEntry || isNamed ? 1 : WEIGHTS[section.kind];
      const language =
        isJapanese && section.location.includes(".ja.")
          ? JAPANESE_PAGE_WEIGHT
          : 1;
      return {
        ...section,
        score: rating * weight * language * coverage,
        terms: Object.fromEntries(
          words.map((word, k) => [word, byWord[k].ratings[i] > 0]),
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
      const page = pageOf(section);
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
