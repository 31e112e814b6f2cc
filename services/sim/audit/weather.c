/* sim/audit/weather.c -- "The weather": a report has the worst values of the
 * last two minutes, and is as frequent as the manual's table says. */
#include "audit_state.h"

#include <stdlib.h>

enum { GUSTS, FOG, HAZARDS };

/* The controller divides the span into parts, so it can be one part longer. */
enum { SPAN_MS_MAX = STATION_WEATHER_MS + 11 * SECONDS };

/* These are the limits of STATION_STORM_RULE. */
static bool has_hazard(const struct core_weather *weather, size_t hazard)
{
	return weather->has != 0 &&
	       (hazard == GUSTS ? weather->values[WEATHER_GUST] > 12
				: weather->values[WEATHER_VISIBILITY] < 500);
}

static bool is_worse(const struct core_weather *a, const struct core_weather *b)
{
	return b->has != 0 && (has_hazard(a, GUSTS) > has_hazard(b, GUSTS) ||
				      has_hazard(a, FOG) > has_hazard(b, FOG));
}

/* ---- events ---- */

static void on_measured(
	struct audit *audit, const struct weather_reading *readings)
{
	struct audit_weather *self = &audit->weather;
	const struct core_weather *worst = &audit->core->weather.worst;
	bool is_bad[HAZARDS] = {readings[WEATHER_GUST].value > 12,
		readings[WEATHER_VISIBILITY].value < 500};

	if (self->since == 0)
		self->since = audit->now;
	audit_require(audit, NULL,
		worst->measured == audit->clock &&
			worst->has == (1u << WEATHER_GUST |
					      1u << WEATHER_VISIBILITY) &&
			worst->values[WEATHER_GUST] ==
				12u + has_hazard(worst, GUSTS) &&
			worst->values[WEATHER_VISIBILITY] ==
				500u - has_hazard(worst, FOG),
		"has other weather than its device");

	for (size_t i = 0; i < HAZARDS; i++) {
		if (is_bad[i])
			self->bad_at[i] = audit->now;
		if (has_hazard(worst, i))
			audit_require(audit, NULL,
				audit->now <= later_time(self->bad_at[i],
						      audit->stepped_at) +
						      SPAN_MS_MAX,
				"keeps a storm that is over");
		else
			audit_require(audit, NULL,
				audit->now >=
					self->bad_at[i] + STATION_WEATHER_MS,
				"takes a lull for the end of a storm");
	}
}

static void on_rules(struct audit *audit, bool is_needed, bool is_read)
{
	audit->weather.is_needed = is_needed;
	audit->weather.is_read = audit->weather.has_new_rules = is_read;
	for (size_t i = 0; i < audit->count; i++)
		audit->listed[i]->ruled_at = 0;
}

/* The last report of an earlier process counts as just measured. */
static void on_policy(struct audit *audit, const struct port_event *event)
{
	struct audit_weather *self = &audit->weather;
	bool has_rule = event->weather_fields != 0;

	if (self->has_policy && has_rule == self->is_read)
		return;
	self->has_policy = true;
	on_rules(audit, has_rule, has_rule);
	if (self->sent.measured != 0)
		return;

	self->sent = event->weather;
	for (size_t i = 0; i < HAZARDS; i++) {
		if (has_hazard(&self->sent, i) &&
			llabs(audit->clock - self->sent.measured) <=
				10 * MINUTES)
			self->bad_at[i] = audit->now;
	}
}

static void on_refused(struct audit *audit, const struct audit_tx *last)
{
	const struct perch_tx_status *status = audit->event->tx_status;
	struct audit_flight *flight = audit_find(audit, &last->tx.reservation);

	audit->weather.is_needed |=
		same_name(status->ops[status->op_count - 1].port,
			audit->station->config.port);
	if (flight == NULL || last->is_taken)
		return;
	flight->ruled_at = audit->now;
}

static bool has_landing(const struct port_timetable *table)
{
	for (size_t i = 0; i < table->count; i++) {
		const struct perch_reservation *r = &table->list[i];

		if (r->movement != PERCH_DEPARTURE &&
			r->state != PERCH_OCCUPIED &&
			r->state != PERCH_OVERSTAY)
			return true;
	}
	return false;
}

void audit_weather(struct audit *audit)
{
	const struct port_event *event = audit->event;

	if (audit->answered != NULL && event->tx_status->has_receipt &&
		!audit->answered->is_taken &&
		audit->answered->tx.weather.measured ==
			audit->weather.sent.measured)
		audit->weather.is_unconfirmed = false;

	if (event->type == PORT_PADS && audit->station->has_weather)
		on_measured(audit, event->states[0].weather);
	else if (event->type == PORT_RULES && event->err == PERCH_OK &&
		 event->block.height >= audit->view.rules_height)
		on_policy(audit, event);
	else if (audit->answered != NULL &&
		 audit->answered->code == REFUSAL_PORT_RULE)
		on_refused(audit, audit->answered);
	else if (audit->has_new_table)
		audit->weather.expects_landing = has_landing(&event->timetable);
	else if (audit->op_counts &&
		 event->op->kind == PERCH_OP_SET_PORT_RULE &&
		 event->block.height > audit->view.rule_height &&
		 same_name(event->op->port, audit->station->config.port))
		on_rules(audit, true, false);
}

/* ---- reports ---- */

bool audit_weather_is_new(const struct audit *audit)
{
	return audit->weather.is_needed &&
	       audit->now < audit->weather.since + STATION_WEATHER_MS;
}

bool audit_weather_is(
	const struct audit *audit, const struct core_weather *weather)
{
	const struct core_weather *worst = &audit->core->weather.worst;

	if (!audit->weather.is_needed)
		return weather->has == 0;
	return weather->has == worst->has && !is_worse(weather, worst) &&
	       !is_worse(worst, weather);
}

void audit_on_weather_sent(
	struct audit *audit, const struct core_weather *weather)
{
	audit_require(audit, NULL, audit_weather_is(audit, weather),
		"reports other weather than its rules need");
	if (weather->has == 0)
		return;
	audit->weather.sent = *weather;
	audit->weather.sent_at = audit->now;
	audit->weather.is_unconfirmed = true;
}

static struct ruling rule_on_report(const struct audit *audit)
{
	const struct audit_weather *self = &audit->weather;
	const struct core_weather *worst = &audit->core->weather.worst;
	time_ms delay = self->has_new_rules ? 0 : 5 * MINUTES;

	if (!self->is_needed || !(self->expects_landing || self->has_new_rules))
		return FORBID("no rule needs the weather");
	if (!audit->is_synced || self->since == 0 ||
		worst->measured < self->sent.measured)
		return FORBID("the ledger may have a newer report");

	if (is_worse(worst, &self->sent))
		delay = 10 * SECONDS;
	else if (self->is_unconfirmed && !self->has_new_rules)
		delay = 30 * SECONDS;
	else if (audit_weather_is_new(audit))
		return FORBID("the weather may be a lull");
	else if (is_worse(&self->sent, worst))
		delay = earlier_of(delay, 30 * SECONDS);
	return audit->now < self->sent_at + delay
		       ? FORBID("it has just reported the weather")
		       : DEMAND("the ledger's weather is old");
}

void audit_weather_reports(struct audit *audit)
{
	const struct core_tx *tx =
		audit_submitted(audit, CORE_TX_WEATHER, audit->pads, NULL);

	audit_check_tx(audit, &audit->weather.report, NULL, CORE_TX_WEATHER, tx,
		rule_on_report(audit));
	if (tx == NULL)
		return;
	audit_on_weather_sent(audit, &tx->weather);
	audit->weather.has_new_rules = false;
}
