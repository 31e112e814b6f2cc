/* tests/unit/extras/web/web_majority.c -- nodes that were restored from a
 * backup confirm no state that they have lost. */
/* test: short sanitized needs=web */
#include "unit/unit.h"

#include "client/host.h"
#include "web/model/majority.h"

static uint64_t own_height;
static bool is_rolled_back;

__typeof__(chain_tip) __wrap_chain_tip;
__typeof__(perch_is_rolled_back) __wrap_perch_is_rolled_back;

struct chain_tip __wrap_chain_tip(const struct chain *chain)
{
	(void)chain;
	return (struct chain_tip){.height = own_height};
}

bool __wrap_perch_is_rolled_back(const struct perch *client)
{
	(void)client;
	return is_rolled_back;
}

static void take(struct majority *majority, struct perch_event event)
{
	static struct replay replay;
	static const struct monitor monitor = {.replay = &replay};

	majority_take(majority, &monitor, &event);
}

/* True if an answer with this height confirms the server's state. */
static bool confirms(struct majority *majority, uint64_t height)
{
	const struct perch_head head = {.final_height = height};

	majority->request = 1;
	majority->asked_at++;
	take(majority,
		(struct perch_event){
			.type = PERCH_EVENT_HEAD, .request = 1, .head = &head});
	return majority->confirmed_at == majority->asked_at;
}

TEST(nodes_that_have_gone_back_confirm_nothing_until_the_server_follows)
{
	struct majority majority = {0};

	own_height = 31;
	assert_false(confirms(&majority, 99));
	assert_true(confirms(&majority, 30)); /* a block has overtaken it */
	assert_false(confirms(&majority, 10));

	own_height = 0;
	take(&majority, (struct perch_event){.type = PERCH_EVENT_STALLED,
				.err = PERCH_ERR_RESTORED});
	assert_int_equal(majority.confirmed_at, 0);
	own_height = 11;
	assert_true(confirms(&majority, 11));
}

TEST(the_first_question_after_a_restore_confirms_nothing)
{
	struct majority majority = {0};

	own_height = 31;
	is_rolled_back = true;
	assert_false(confirms(&majority, 10));
	is_rolled_back = false;
	assert_true(confirms(&majority, 31));
}
