/* wallet/print/text.c -- sentences in the user's language, and times and states
 * as texts.
 */
#include "wallet/wallet.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

const char *wallet_localize(
	const struct wallet *wallet, const char *english, const char *japanese)
{
	return wallet->japanese ? japanese : english;
}

/* ---- error messages ---- */

/* Errors without a Japanese text are printed in English. */
static const char *const err_japanese[] = {
	[PERCH_OK] = "完了しました",
	[PERCH_ERR_VERSION] =
		"プロトコルの版が違います。同じ版を使ってください",
	[PERCH_ERR_NETWORK] = "別のネットワークです。同じ genesis ファイルを"
			      "使ってください",
	[PERCH_ERR_KEY] = "鍵が正しくないか、相手の鍵が違います。"
			  "genesis にある鍵を使ってください",
	[PERCH_ERR_SIGNATURE] = "署名が正しくありません。"
				"送る内容に署名し直してください",
	[PERCH_ERR_ROLE] = "この鍵には許可がありません。"
			   "管理者に登録を依頼してください",
	[PERCH_ERR_REPLAY] = "この番号は別の内容で使われました。"
			     "新しい番号にしてください",
	[PERCH_ERR_EXPIRED] = "有効期限が過ぎたか、5分より先です。"
			      "時計を確かめ、署名し直してください。"
			      "時計が正しければ、台帳の時刻が進みすぎています。"
			      "管理者に知らせてください",
	[PERCH_ERR_BUSY] = "混み合っています。後でやり直してください",
	[PERCH_ERR_FULL] = "混み合っています。後でやり直してください",
	[PERCH_ERR_NOT_FOUND] = "その名前や番号のものはありません。"
				"確かめてください",
	[PERCH_ERR_TIMEOUT] = "時間内に答えがありません。"
			      "番号で問い合わせ直してください",
	[PERCH_ERR_UNREACHABLE] = "ノードに接続できません。"
				  "起動と宛先を確かめてください",
	[PERCH_ERR_BEHIND] = "ノードか評価器が遅れているか切り離されていて、"
			     "何も保証できません。後でやり直すか、"
			     "別のものを使ってください",
	[PERCH_ERR_SIGNERS] = "このネットワークの署名者の署名が足りません。"
			      "ノードが戻ってからやり直してください",
	[PERCH_ERR_DISK] = "ノードのディスクに空きがありません。空けるか、"
			   "別のノードを使ってください",
	[PERCH_ERR_CHAIN] = "このネットワークにその台帳はありません。"
			    "--chain を変えてください",
	[PERCH_ERR_TEXT] = "見えない文字があります。取り除いてください",
	[PERCH_ERR_RESET] = "管理者がノードを1台だけ残したと、"
			    "あるノードが伝えています。管理者に確認し、"
			    "GENESIS.members ファイルを受け取って、"
			    "この genesis の隣に置いてください",
	[PERCH_ERR_WAITS] = "この接続の問い合わせがすでに次のブロックを"
			    "待っています。先にその答えを受け取ってください",
	[PERCH_ERR_RESTORED] =
		"確定したブロックが、別のブロックに置き換わって"
		"います。バックアップからの復元か、不正です。"
		"ノードの運営者に確認してから、やり直してください",
};

const char *wallet_err_text(const struct wallet *wallet, enum perch_err err)
{
	const char *japanese = err_japanese[err];

	return wallet->japanese && japanese != NULL ? japanese
						    : perch_err_text(err);
}

const char *wallet_failure_text(const struct wallet *wallet, enum perch_err err,
	const struct perch_failure *failure)
{
	if (!wallet->japanese)
		return failure->text;
	if (strcmp(failure->code, OLD_BLOCKS) == 0)
		return "台帳にありますが、そのブロックを持つノードが応答して"
		       "いません。古いブロックを残すノードの稼働中に"
		       "問い合わせ直してください";
	return err_japanese[err] != NULL ? err_japanese[err] : failure->text;
}

/* ---- times and states ---- */

const char *wallet_format_time(char out[64], int64_t time)
{
	time_t seconds = (time_t)(time / 1000);
	struct tm here, utc;
	char local[40], zulu[16];

	localtime_r(&seconds, &here);
	gmtime_r(&seconds, &utc);
	strftime(zulu, sizeof(zulu), "%H:%M:%SZ", &utc);
	if (here.tm_gmtoff == 0) {
		strftime(local, sizeof(local), "%Y-%m-%d ", &utc);
		snprintf(out, 64, "%s%s", local, zulu);
		return out;
	}
	strftime(local, sizeof(local), "%Y-%m-%d %H:%M:%S %Z", &here);
	snprintf(out, 64, "%s (%s)", local, zulu);
	return out;
}

const char *wallet_format_slot(
	char out[160], const char *pad, int64_t start, int64_t end)
{
	char from[64], to[64];

	snprintf(out, 160, "%s  %s - %s", pad, wallet_format_time(from, start),
		wallet_format_time(to, end));
	return out;
}

const char *wallet_state_name(unsigned state)
{
	return state == 0 ? "unknown" : perch_state_name(state);
}
