/* web/model/spelling.c -- see spelling.h. */
#include "spelling.h"

#include <stdbool.h>
#include <string.h>

enum {
	OKINA = 0x2bb,
	LETTER_APOSTROPHE = 0x2bc,
	MINUS = 0x2212,
	REPEAT_KANJI = 0x3005,
	KA = 0x304b,
	KE = 0x3051,
	VOICED = 0x3099, /* follows ka in a decomposed ga */
	LONG_VOWEL = 0x30fc,
};

/* The first character of a row stands for the others: Latin letters that do not
 * decompose, small and old kana, and the kanji that vary in names of places. */
static const uint_least32_t variants[][6] = {
	U"a\u00e6",       /* ae */
	U"d\u0111\u00f0", /* d with a stroke, eth */
	U"h\u0127",       /* h with a stroke */
	U"i\u0131",       /* i without a dot */
	U"l\u0142",       /* l with a stroke */
	U"n\u014b",       /* eng */
	U"o\u00f8\u0153", /* o with a stroke, oe */
	U"t\u0167\u00fe", /* t with a stroke, thorn */

	U"\u3042\u3041",       /* a */
	U"\u3044\u3043\u3090", /* i, wi */
	U"\u3046\u3045",       /* u */
	U"\u3048\u3047\u3091", /* e, we */
	U"\u304a\u3049",       /* o */
	U"\u304b\u3095",       /* ka */
	U"\u3051\u3096\u7b87", /* ke */
	U"\u3064\u3063",       /* tsu */
	U"\u306e\u4e4b\u4e43", /* no */
	U"\u3084\u3083",       /* ya */
	U"\u3086\u3085",       /* yu */
	U"\u3088\u3087",       /* yo */
	U"\u308f\u308e",       /* wa */

	U"\u5cf6\u5d8b\u5d8c",             /* shima */
	U"\u5d0e\ufa11\u5d5c\u57fc\u7895", /* saki */
	U"\u6ca2\u6fa4",                   /* sawa */
	U"\u6d5c\u6ff1\u6ff5",             /* hama */
	U"\u9ad8\u9ad9",                   /* taka */
	U"\u7adc\u9f8d",                   /* ryu */
	U"\u8fba\u908a\u9089",             /* be */
	U"\u56fd\u570b",                   /* kuni */
	U"\u5e83\u5ee3",                   /* hiro */
	U"\u685c\u6afb",                   /* sakura */
	U"\u6edd\u7027",                   /* taki */
	U"\u5cb3\u5dbd",                   /* take */
	U"\u5cf0\u5cef",                   /* mine */
	U"\u9928\u8218",                   /* tate */
	U"\u6761\u689d",                   /* jo */
	U"\u5bcc\u51a8",                   /* tomi */
	U"\u5fb3\u5fb7",                   /* toku */
	U"\u6867\u6a9c",                   /* hinoki */
	U"\u66fd\u66fe",                   /* so */
	U"\u6e15\u6df5",                   /* fuchi */
	U"\u91dc\u7ac8\u7ac3",             /* kama */
	U"\u6a3a\u691b",                   /* kaba */
	U"\u8aeb\u8acc",                   /* isa */
	U"\u6589\u658e\u9f4a\u9f4b",       /* sai */
};

static int32_t usual_variant(int32_t code)
{
	if (code < 0x80)
		return code;

	for (size_t i = 0; i < sizeof(variants) / sizeof(variants[0]); i++) {
		for (size_t j = 1; variants[i][j] != 0; j++) {
			if ((int32_t)variants[i][j] == code)
				return (int32_t)variants[i][0];
		}
	}
	return code;
}

static bool is_among(int32_t code, const char *letters)
{
	return code > 0 && code < 0x80 && strchr(letters, code) != NULL;
}

/* Return true if another spelling leaves the character out. */
static bool is_optional(int32_t before, int32_t code, int32_t after)
{
	switch (code) {
	case 'a': /* Aalborg */
	case 'i': /* Niigata */
	case 'o': /* Oosaka */
		return before == code;
	case 'e': /* Muenchen */
		return is_among(before, "aeou");
	case 'u': /* Kouchi, Kyuushuu */
		return is_among(before, "ou");
	case 'h': /* Thorshofn, Ohta */
		return before == 't' ||
		       (before == 'o' && !is_among(after, "aeiou"));
	case VOICED:
		return before == KE;
	default:
		return code == LONG_VOWEL || code == MINUS || code == OKINA ||
		       code == LETTER_APOSTROPHE;
	}
}

static int32_t usual_character(int32_t before, int32_t code, int32_t after)
{
	bool follows_kanji = before >= 0x4e00 && before <= 0x9fff;

	if (code == 'm' && is_among(after, "bmp")) /* Shimbashi */
		return 'n';
	if (code == KA && (follows_kanji || after == VOICED)) /* Aogashima */
		return KE;
	return code == REPEAT_KANJI && follows_kanji ? before : code;
}

size_t spelling_simplify(int32_t *codes, size_t count)
{
	size_t kept = 0;

	for (size_t i = 0; i < count; i++)
		codes[i] = usual_variant(codes[i]);

	for (size_t i = 0; i < count; i++) {
		int32_t before = kept > 0 ? codes[kept - 1] : 0;
		int32_t after = i + 1 < count ? codes[i + 1] : 0;

		if (!is_optional(before, codes[i], after))
			codes[kept++] =
				usual_character(before, codes[i], after);
	}
	return kept;
}
