/* service/translate.c -- translations, found by the English sentence. */
#include "service/translate.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "base/windows.h"

static const struct {
	const char *english, *japanese;
} sentences[] = {
	{"missing", "指定されていません"},
	{"must be given", "指定してください"},
	{"no such word", "この語は使えません"},
	{"one word too many", "語が一つ多すぎます"},
	{"no such option", "このようなオプションはありません"},
	{"it needs a value", "値が必要です"},
	{"is there twice", "2回書かれています"},
	{"nothing belongs below it; begin the next line without spaces",
		"この下には何も書けません。次の行は空白なしで始めてください"},
	{"not a text of at most 64 KiB", "64KiB以下のテキストではありません"},
	{"not ZPL: each line is \"name = value\", without spaces before it",
		"ZPLではありません。各行は「名前 = "
		"値」の形で、行頭に空白を入れないでください"},
	{WINDOWS_UTF16,
		"UTF-16です。PowerShellの > が書く形式です。UTF-8に変換してくだ"
		"さい: iconv -f UTF-16 -t UTF-8"},
	{"No such file or directory", "そのようなファイルはありません"},
	{"Permission denied", "許可がありません"},
	{"Is a directory", "ディレクトリです"},
	{"expected 1 or 0, or yes or no",
		"1か0、またはyesかnoと書いてください"},
	{"expected debug, info, warn or error",
		"debug、info、warn、errorのどれかを書いてください"},
	{"expected star or mesh", "starかmeshと書いてください"},
	{"expected raft, pow, bft or etcd",
		"raft、pow、bft、etcdのどれかを書いてください"},
	{"expected always, demand or never",
		"always、demand、neverのどれかを書いてください"},
	{"expected en or ja", "enかjaと書いてください"},
	{"no such engine", "このような合意方式はありません"},
	{"no node of the genesis has this name",
		"この名前のノードはgenesisにありません"},
	{"this key is not in the genesis, so its endpoints must be given",
		"この鍵はgenesisにないので、アドレスを指定してください"},
};

bool uses_japanese(void)
{
	static const char *const names[] = {"LC_ALL", "LC_MESSAGES", "LANG"};
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		const char *value = getenv(names[i]);
		if (value != NULL && value[0] != '\0')
			return strncmp(value, "ja", 2) == 0;
	}
	return false;
}

const char *translate_text(const char *english)
{
	if (!uses_japanese())
		return english;
	for (size_t i = 0; i < sizeof(sentences) / sizeof(sentences[0]); i++) {
		if (strcmp(sentences[i].english, english) == 0)
			return sentences[i].japanese;
	}
	return english;
}
