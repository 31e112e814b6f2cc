/* web/api/basemap.h -- Leaflet's files, and the tile server of the map. */
#ifndef PERCH_WEB_BASEMAP_H
#define PERCH_WEB_BASEMAP_H

#include "base/view.h"
#include "service/options.h"

enum { BASEMAP_TEXT_MAX = 512 }; /* bytes of an address or a credit */

/* Read the settings `leaflet`, `tiles` and `tiles-credit`. A wrong setting ends
 * the program. A missing Leaflet is only a warning. */
void basemap_open(struct options *options);

/* Return the bytes of /map.json, from which the page learns these settings. */
struct view basemap_settings(void);

/* Return the tile server's origin, like "https://tile.example.com", or "". */
const char *basemap_origin(void);

#endif
