/* contract/state/profile.c -- see profile.h. */
#include "contract/state/profile.h"

#include <string.h>

#include "contract/keys.h"
#include "contract/state/party.h"
#include "contract/state/port.h"

/* An emergency number has 3 digits. ITU-T E.164 §6 allows 15 at most. */
enum { DIGITS_MIN = 3, DIGITS_MAX = 15 };

struct record_profile record_of_profile(const struct profile *profile)
{
	return (struct record_profile){
		.display_name = view_of(profile->name, profile->name_size),
		.telephone =
			view_of(profile->telephone, profile->telephone_size),
	};
}

struct record_profile state_profile(const struct state *state, uint32_t party)
{
	return record_of_profile(&state_party_at(state, party)->profile);
}

struct record_profile state_port_profile(
	const struct state *state, size_t index)
{
	return record_of_profile(
		&state->ports[port_number(state, index)].profile);
}

void profile_set(struct state *state, struct profile *profile,
	const struct record_profile *record)
{
	struct view name = record->display_name, number = record->telephone;

	arena_touch(state->arena, profile, sizeof(*profile));
	profile->name_size = (uint8_t)name.size;
	profile->telephone_size = (uint8_t)number.size;
	if (name.size > 0)
		memcpy(profile->name, name.data, name.size);
	if (number.size > 0)
		memcpy(profile->telephone, number.data, number.size);
}

bool is_telephone(struct view text)
{
	size_t digits = 0;

	for (size_t i = 0; i < text.size; i++) {
		uint8_t c = text.data[i];

		if (c >= '0' && c <= '9')
			digits++;
		else if (i == 0 ? c != '+' : c != ' ' && c != '-')
			return false;
	}
	return text.size == 0 || (digits >= DIGITS_MIN && digits <= DIGITS_MAX);
}
