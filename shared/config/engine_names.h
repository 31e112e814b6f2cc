/* config/engine_names.h -- the names and the numbers of the engines.
 *
 * A client links no engine, but it reads their names in the genesis and prints
 * them. On the wire, a chain has the number of its first engine.
 */
#ifndef PERCH_CONFIG_ENGINE_NAMES_H
#define PERCH_CONFIG_ENGINE_NAMES_H

enum { CHAINS = 4 }; /* the numbers of engines and chains are below this */

/* Return the name of an engine, or "unknown". */
const char *engine_name(unsigned engine);
/* Return the number of an engine, or CHAINS if none has this name. */
unsigned engine_number(const char *name);

#endif
