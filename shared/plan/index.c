/* plan/index.c -- finds a draft's halves by aircraft, and by port and time.
 *
 * With these two indexes, the work for one flight does not grow with the size
 * of the fleet.
 */
#include "plan/internal.h"

/* ---- aircraft ---- */

/* FNV-1a. Names that collide only cost work, which has its limit. */
static size_t bucket_of(const struct aircraft_index *index, const char *name)
{
	uint32_t hash = 2166136261u;

	while (*name != '\0')
		hash = (hash ^ (uint8_t)*name++) * 16777619u;
	return hash % index->bucket_count;
}

/* Write the different buckets of a half's aircraft, and return their number. */
static size_t list_buckets(size_t out[2], const struct aircraft_index *index,
	const struct half *half)
{
	size_t count = 0;

	if (half->aircraft[0] != '\0')
		out[count++] = bucket_of(index, half->aircraft);
	if (half->is_open && half_changes_aircraft(half)) {
		out[count] = bucket_of(index, half->row->record.aircraft);
		count += count == 0 || out[0] != out[1];
	}
	return count;
}

void index_aircraft(struct plan_draft *draft)
{
	struct aircraft_index *index = &draft->by_aircraft;
	size_t count = draft->half_count, buckets[2];

	free(index->halves);
	free(index->starts);
	*index = (struct aircraft_index){
		calloc(count + draft->open.count + 1, sizeof(*index->halves)),
		calloc(count + 2, sizeof(*index->starts)), count + 1};
	CHECK(index->halves != NULL && index->starts != NULL);
	(void)draft_spend(draft, 10 * count);

	for (size_t i = 0; i < count; i++) {
		for (size_t k = list_buckets(buckets, index, &draft->halves[i]);
			k-- > 0;)
			index->starts[buckets[k]]++;
	}
	for (size_t i = 0; i < index->bucket_count; i++)
		index->starts[i + 1] += index->starts[i];

	/* Each entry is the end of its bucket, and counts down to the start. */
	for (size_t i = count; i-- > 0;) {
		for (size_t k = list_buckets(buckets, index, &draft->halves[i]);
			k-- > 0;)
			index->halves[--index->starts[buckets[k]]] =
				&draft->halves[i];
	}
}

struct halves index_of_aircraft(struct plan_draft *draft, const char *aircraft)
{
	const struct aircraft_index *index = &draft->by_aircraft;
	const size_t *start = &index->starts[bucket_of(index, aircraft)];
	struct halves found = {index->halves + start[0], start[1] - start[0]};

	return aircraft[0] != '\0' && draft_spend(draft, 10 + 2 * found.count)
		       ? found
		       : (struct halves){0};
}

/* ---- ports ---- */

/* The open halves of one port, in order of their wanted starts. */
struct port_halves {
	struct halves list;
	/* No time of a half is further before or after its wanted start. */
	time_ms before_ms, after_ms;
};

static void free_ports(struct plan_draft *draft)
{
	for (size_t i = 0;
		draft->by_port != NULL && i < draft->facts->port_count; i++)
		free(draft->by_port[i].list.items);
	free(draft->by_port);
}

void index_ports(struct plan_draft *draft)
{
	free_ports(draft);
	draft->by_port =
		calloc(draft->facts->port_count + 1, sizeof(*draft->by_port));
	CHECK(draft->by_port != NULL);

	for (size_t i = 0; i < draft->open.count; i++) {
		struct half *half = draft->open.items[i];
		struct port_halves *port = &draft->by_port[half->port->number];
		const struct pad_time *old =
			half->row != NULL ? &half->old : &half->want;

		halves_add(&port->list, half);
		port->before_ms = latest_of(
			port->before_ms, half->want.start - old->start);
		port->after_ms = latest_of(port->after_ms,
			latest_of(old->end, half->want.end) - half->want.start);
	}
	for (size_t i = 0; i < draft->facts->port_count; i++)
		halves_sort(&draft->by_port[i].list, halves_by_start);
}

/* Return the position of the first half that starts at this time or later. */
static size_t seek(const struct halves *list, time_ms start)
{
	size_t low = 0, high = list->count;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (list->items[middle]->want.start < start)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

struct halves index_near(struct plan_draft *draft,
	const struct known_port *port, time_ms from, time_ms until)
{
	struct halves found = draft->open;

	if (draft->by_port != NULL) {
		const struct port_halves *all = &draft->by_port[port->number];
		size_t first = seek(&all->list, from - all->after_ms),
		       end = seek(&all->list, until + all->before_ms);

		found = first < end ? (struct halves){all->list.items + first,
					      end - first}
				    : (struct halves){0};
	}
	return draft_spend(draft, 10 + found.count) ? found
						    : (struct halves){0};
}

void index_free(struct plan_draft *draft)
{
	free(draft->by_aircraft.halves);
	free(draft->by_aircraft.starts);
	free_ports(draft);
}
