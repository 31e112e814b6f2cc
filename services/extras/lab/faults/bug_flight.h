/* lab/faults/bug_flight.h -- the list of planted bugs in the rules for flights.
 */
#ifndef PERCH_LAB_FAULTS_BUG_FLIGHT_H
#define PERCH_LAB_FAULTS_BUG_FLIGHT_H

/* X(NAME, word, description of the bug), as in bug.h */
#define BUG_FLIGHT_LIST(X)                                                     \
	X(LAPSE_GROUNDS, "lapse-grounds",                                      \
		"a flight without a report counts as on the ground when its "  \
		"clearance lapses")                                            \
	X(CLOSURE_GROUNDS, "closure-grounds",                                  \
		"a closure of the take-off's pad ends a flight that may have " \
		"left")                                                        \
	X(REVOKE_GROUNDS, "revoke-grounds",                                    \
		"a flight counts as on the ground when its clearance is "      \
		"withdrawn")                                                   \
	X(OLD_STAY, "old-stay",                                                \
		"a measurement from before the take-off ends the flight")      \
	X(TWO_CALLS, "two-calls",                                              \
		"a take-off protects no landing that was booked apart")        \
	X(ROUND_TRIP, "round-trip",                                            \
		"a take-off protects no such landing at its own port")         \
	X(NO_DESTINATION, "no-destination",                                    \
		"a take-off is cleared although its landing was taken")        \
	X(NEXT_LEG, "next-leg",                                                \
		"the landing of the next leg replaces one that was taken")     \
	X(NO_EMERGENCY, "no-emergency",                                        \
		"an emergency is refused until the take-off is reported")      \
	X(LATE_REVOKE, "late-revoke",                                          \
		"a `revoke` that comes after its clearance ends a disputed "   \
		"landing")                                                     \
	X(TWINS, "twins", "each spelling of an id is another aircraft")        \
	X(LONG_GO_AROUND, "long-go-around",                                    \
		"a go-around takes a window of hours")                         \
	X(FAR_GO_AROUND, "far-go-around",                                      \
		"a go-around takes a window in weeks")                         \
	X(LONG_EMERGENCY, "long-emergency",                                    \
		"an emergency takes its pad for a day")                        \
	X(KEEP_SUSPENDED, "keep-suspended",                                    \
		"the authority cannot end a flight of a suspended operator")   \
	X(KEEP_LOST, "keep-lost",                                              \
		"the authority cannot end the flight of a lost aircraft")      \
	X(FAR_REPORT, "far-report",                                            \
		"a report binds a reservation that is weeks ahead")            \
	X(ONE_KEY_CLOSES, "one-key-closes",                                    \
		"one key of the authority closes a pad")                       \
	X(ONE_KEY_GIVES, "one-key-gives",                                      \
		"one key of the authority gives an aircraft away")             \
	X(OWN_MASS, "own-mass",                                                \
		"an operator replaces the mass that the authority signed")     \
	X(UNSEEN_LEG, "unseen-leg",                                            \
		"a take-off without a clearance protects no next landing")     \
	X(NO_EARLY_LEAVE, "no-early-leave",                                    \
		"an aircraft that holds its pad cannot leave early")           \
	X(TWO_FLIGHTS, "two-flights",                                          \
		"an aircraft is booked on two flights at once")                \
	X(BUSY_OFFER, "busy-offer",                                            \
		"a refusal offers a slot within the aircraft's flight")        \
	X(NO_TURNAROUND, "no-turnaround",                                      \
		"the pad is not held between two legs")                        \
	X(WAIT_OVERSTAYS, "wait-overstays",                                    \
		"an aircraft overstays in the window of its take-off")         \
	X(DOCK_OVERSTAYS, "dock-overstays",                                    \
		"an aircraft overstays in its home dock")                      \
	X(SILENT_STRAND, "silent-strand",                                      \
		"a take-off is never cleared, and gets no reason")             \
	X(NO_EARLY_LANDING, "no-early-landing",                                \
		"an early arrival at a free pad is not cleared")               \
	X(OWN_BLOCK, "own-block", "an aircraft blocks its own take-off")       \
	X(ENDLESS_OVERSTAY, "endless-overstay",                                \
		"nobody can end the overstay of an aircraft that is gone")     \
	X(ENDLESS_FLIGHT, "endless-flight",                                    \
		"an operator cannot end a flight in a field")                  \
	X(ABORT_IGNORED, "abort-ignored", "a request stays open after an abort")

/* These need people beside the pads, so the closed loop has to find them. */
#define BUG_PAD_LIST(X)                                                        \
	X(RELEASE_ALL, "release-all",                                          \
		"a release ends a colleague's stop, too")                      \
	X(REVOKE_UNDONE, "revoke-undone",                                      \
		"a request undoes the staff's go-around")                      \
	X(SUSPENDED_STOP, "suspended-stop",                                    \
		"a suspended port cannot stop a pad")                          \
	X(REQUEST_FOLLOWS, "request-follows",                                  \
		"a repeated request accepts a pad that its sender has not "    \
		"seen")                                                        \
	X(PORT_DIVERTS, "port-diverts",                                        \
		"a port moves a landing in the air, and its pad is free for "  \
		"others")                                                      \
	X(OPEN_ALL, "open-all", "the end of the wind also ends a repair")      \
	X(PASSER_BY, "passer-by", "a passer-by ends a flight in the air")      \
	X(TEST_HOVER, "test-hover", "a test hover uses up a later flight")     \
	X(MADE_UP, "made-up",                                                  \
		"made-up emergencies count as those of flights that were "     \
		"seen")

#endif
