/* mqtt/iso5491_words.h -- the values of `info` in the messages of ISO 5491, as
 * Japan's drone airways publish it.
 *
 * Ports send and expect exactly these bytes, so they are not in po/ja.po.
 */
#ifndef PERCH_MQTT_ISO5491_WORDS_H
#define PERCH_MQTT_ISO5491_WORDS_H

#define ISO_INFO_NONE "なし"
#define ISO_INFO_NO_RESERVATION "該当予約なし"
#define ISO_INFO_OUT_OF_SERVICE "使用不可"
#define ISO_INFO_DEVICE_FAILED "機器故障"
#define ISO_INFO_GIVEN_UP "ポート動作不成立"

/* Each of these two pairs is one value. Its second part decides. */
#define ISO_INFO_PREPARATION "準備指示"
#define ISO_INFO_ACCEPTED "受付済み"
#define ISO_INFO_MOVEMENT "離陸（着陸）"
#define ISO_INFO_UNSAFE "判定NG"

#endif
