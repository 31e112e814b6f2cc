// What each operation does, in the words of the log.
import {operatorName, portName} from "../common/names.js";
import {N_, sayWord} from "../common/words.js";

const OPERATIONS = {
  reserve: N_("reserves"),
  confirm: N_("confirms"),
  amend: N_("changes"),
  extend: N_("extends"),
  cancel: N_("cancels"),
  request_clearance: N_("asks for clearance:"),
  clear: N_("gives clearance:"),
  revoke: N_("revokes the clearance:"),
  departed: N_("reports a take-off:"),
  stayed: N_("reports that it did not take off:"),
  unused: N_("reports a clearance unused:"),
  abort_take_off: N_("aborts the take-off:"),
  leave_early: N_("leaves early:"),
  end_flight: N_("ends the flight elsewhere:"),
  parked: N_("reports a parked aircraft:"),
  placed: N_("reports an aircraft on its pad:"),
  landed: N_("reports a landing:"),
  vacated: N_("reports the pad empty:"),
  go_around: N_("reports a go-around:"),
  declare_emergency: N_("declares an emergency:"),
  end_emergency: N_("ends an emergency:"),
  close_pad: N_("closes"),
  report_unusable: N_("reports whether a pad is usable"),
  open_pad: N_("opens"),
  stop_pad: N_("stops"),
  release_stop: N_("releases a stop:"),
  set_port_rule: N_("sets a rule:"),
  remove_rule: N_("removes a rule:"),
  set_price: N_("sets a price:"),
  remove_price: N_("removes a price:"),
  set_hours: N_("sets opening hours:"),
  remove_hours: N_("removes opening hours:"),
  set_holidays: N_("changes the holidays of"),
  set_local_time: N_("sets the local time of"),
  report_weather: N_("reports the weather at"),
  report_weather_by_hand: N_("reports the weather at"),
  set_approvals: N_("sets how many keys must agree"),
  set_limits: N_("raises the limits of the network"),
  withdraw: N_("withdraws an approval"),
  lend_aircraft: N_("lends or takes back an aircraft"),
  describe_aircraft: N_("describes an aircraft"),
  add_device: N_("adds or changes a device"),
  remove_device: N_("removes a device"),
  end_devices: N_("ends devices of a party"),
  describe_party: N_("sets a display name and telephone"),
  describe_port: N_("sets the display name and telephone of"),
  renew_calendar: N_("changes the address of its calendar"),
  reservation: N_("reserves the next free slot:"),
  join: N_("links two reservations into a flight:"),
  split: N_("splits a flight:"),
  reassign: N_("gives a flight to another aircraft:"),
  terminate: N_("terminates a reservation:"),
  register_port: N_("registers a port:"),
  set_port: N_("changes a port:"),
  set_location: N_("sets a port's location:"),
  set_pad_position: N_("changes a pad's position:"),
  set_notice: N_("sets a notice period:"),
  register_party: N_("registers a party"),
  set_party: N_("changes a party's quota or status"),
  grant_tier: N_("grants a priority tier"),
  replace_key: N_("replaces a key"),
  register_aircraft: N_("registers or releases an aircraft"),
  set_node: N_("adds, changes or removes a node"),
  set_weight: N_("sets a node's voting weight"),
  reset_nodes: N_("resets the network to one node"),
  slash: N_("reports a node that signed two blocks"),
  set_engine: N_("plans a change of the engine"),
  signal_engines: N_("reports the engines that it supports"),
  report_restore: N_("reports that it was restored from a backup"),
  report_doubt: N_("reports that an aircraft may be on a pad"),
  end_doubts: N_("reports that a pad in doubt is empty"),
  report_outage: N_("reports whether a port is down"),
  upgrade: N_("raises the protocol version"),
  signal_version: N_("reports the protocol version that it supports"),
  set_time: N_("corrects the ledger's time"),
};

// The words if no port follows: the receipt names none, or the page does not
// have the reservation.
const WITHOUT_PORT = {
  ...OPERATIONS,
  reserve: N_("reserves a pad"),
  confirm: N_("confirms a reservation"),
  amend: N_("changes a reservation"),
  extend: N_("extends a reservation"),
  cancel: N_("cancels a reservation"),
  close_pad: N_("closes a pad"),
  open_pad: N_("opens a pad"),
  stop_pad: N_("stops a pad"),
  set_holidays: N_("changes a port's holidays"),
  set_local_time: N_("sets a port's local time"),
  report_weather: N_("reports the weather"),
  report_weather_by_hand: N_("reports the weather"),
  describe_port: N_("sets a port's display name and telephone"),
};

/**
 * Return the name of a party that acts at a port. A controller often has its
 * port's unique name, and then takes its display name, too.
 * @param {string | null | undefined} party
 * @param {string | undefined} port
 */
export function actorName(party, port) {
  const name = operatorName(party);
  return name === port ? portName(port) : name;
}

/**
 * Return who has signed a transaction: a party, and perhaps its device.
 * @param {string | null | undefined} party
 * @param {string | null} [device] its label
 */
export const signerText = (party, device) =>
  device ? `${party} [${device}]` : party;

/**
 * Return what an operation does. An empty expression removes its rule or price.
 * @param {{kind: string, expression?: string, port?: string}} op
 * @returns {string}
 */
export function kindText(op) {
  const kind =
    op.expression !== ""
      ? op.kind
      : ({set_price: "remove_price", set_hours: "remove_hours"}[op.kind] ??
        "remove_rule");

  return op.port
    ? sayWord(OPERATIONS, kind)
    : sayWord(WITHOUT_PORT, kind).replace(/:$/, "");
}
