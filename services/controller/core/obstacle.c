/* controller/core/obstacle.c -- see obstacle.h.
 */
#include "obstacle.h"

static const struct {
	const char *name, *english, *japanese;
} obstacles[OBSTACLES] = {
	[OBSTACLE_NONE] = {"none", "nothing", "なし"},
	[OBSTACLE_NO_LEDGER] = {"no_ledger",
		"the ledger was not read yet; is the evaluator there?",
		"台帳をまだ読めていません。評価器を確かめてください"},
	[OBSTACLE_CUT_OFF] = {"cut_off",
		"no majority confirms that this is the newest of the ledger; "
		"nothing is cleared until one does",
		"台帳が最新だと過半数が確認していません。"
		"確認まで何も許可しません"},
	[OBSTACLE_UNMEASURED] = {"unmeasured",
		"the pad is not measured, or too long ago; see its device",
		"パッドの計測がないか古すぎます。装置を確かめてください"},
	[OBSTACLE_NOT_THERE] = {"not_there", "the aircraft is not on the pad",
		"機体がパッドにいません"},
	[OBSTACLE_OCCUPIED] = {"occupied", "another aircraft is on the pad",
		"別の機体がパッドにいます"},
	[OBSTACLE_BLOCKED] = {"blocked",
		"after an incursion, until the pad is measured empty",
		"侵入があったため、空きを計測するまで使えません"},
	[OBSTACLE_CLOSED] = {"closed", "the pad is closed",
		"パッドは閉鎖されています"},
	[OBSTACLE_GROUP] = {"group", "another movement in the pad's group",
		"同じ進入路で別の離着陸があります"},
	[OBSTACLE_MOVING] = {"moving",
		"another aircraft climbs or descends there, or was ordered to "
		"move and may still do so; if its pad's device is broken for "
		"good, see perch-controller --free",
		"別の機体が上空で昇降中か、"
		"先に指示した別の機体の離着陸が終わったと、"
		"まだ計測されていません。装置が直らないときは "
		"perch-controller --free を見てください"},
	[OBSTACLE_UNPROVED] = {"unproved",
		"too few nodes have signed the block with its clearance; see "
		"that a majority is up",
		"許可のあるブロックに署名したノードが足りません。"
		"過半数のノードが動いているか確かめてください"},
	[OBSTACLE_EARLY] = {"early", "the window has not begun",
		"予約の時間になっていません"},
	[OBSTACLE_LATE] = {"late", "too little of the window is left",
		"予約の残り時間が足りません"},
	[OBSTACLE_GROUND] = {"ground", "its departure has not left",
		"まだ離陸していません"},
	[OBSTACLE_WEATHER] = {"weather",
		"the weather is measured for too short a time, so this may be "
		"a lull; take-offs wait for --weather-span",
		"天候の計測時間が短く、一時的な凪かもしれません。"
		"離陸は --weather-span の間待ちます"},
	[OBSTACLE_NO_NAME] = {"no_name", "no aircraft is named",
		"機体の名前がありません"},
	[OBSTACLE_REFUSED] = {"refused", "the pad's device refuses",
		"パッドの装置が拒否しています"},
	[OBSTACLE_RECOVERING] = {"recovering",
		"the pad was unusable a moment ago, and has to stay in order "
		"for a while",
		"パッドが直前まで使用不可でした。"
		"正常な状態がしばらく続くのを待ちます"},
	[OBSTACLE_UNREADY] = {"unready", "the port is not ready for it yet",
		"ポートの準備がまだ終わっていません"},
	[OBSTACLE_DISPUTED] = {"disputed",
		"a port reports that it is on the ground there. It keeps its "
		"landing place here; if that is true, its operator ends this "
		"with perch-wallet cancel",
		"地上にいるとの報告がありますが、着陸場所は残します。"
		"本当なら、運航者が perch-wallet cancel "
		"で終わらせてください"},
	[OBSTACLE_ELSEWHERE] = {"elsewhere",
		"it has landed here, but the ledger has it on its way to "
		"another port; check the aircraft's serial number",
		"ここに着陸しましたが、台帳では別のポートへ飛行中です。"
		"機体の番号を確かめてください"},
	[OBSTACLE_UNIDENTIFIED] = {"unidentified",
		"it may have left unseen: the device cannot identify what is "
		"on the pad. It keeps its landing; if you see this aircraft "
		"there, report that with perch-wallet stayed",
		"パッド上の物体を装置が識別できず、離陸した可能性があります。"
		"着陸場所は残します。この機体を目で確認したら、"
		"perch-wallet stayed で報告してください"},
	[OBSTACLE_OBJECT] = {"object",
		"it may still be in the air: the device has not seen the "
		"object on the pad land. It keeps a landing place; if you see "
		"this aircraft there, report that with perch-wallet landed",
		"パッド上の物体の着陸を装置が確認しておらず、飛行中の可能性があ"
		"ります。着陸場所は残します。この機体を目で確認したら、"
		"perch-wallet landed で報告してください"},
};

const char *core_obstacle_name(enum core_obstacle obstacle)
{
	return obstacles[obstacle].name;
}

const char *core_obstacle_text(enum core_obstacle obstacle, bool japanese)
{
	return japanese ? obstacles[obstacle].japanese
			: obstacles[obstacle].english;
}
