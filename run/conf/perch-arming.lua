-- perch-arming.lua -- lets ArduPilot arm only with a port's authorisation.
--
-- Copy this file to APM/scripts on the autopilot's card, set SCR_ENABLE to 1,
-- and restart. While the aircraft is disarmed, the script asks the ports as PX4
-- does (MAV_CMD_ARM_AUTHORIZATION_REQUEST). Its only effect is a pre-arm check.
-- run/docs/extras/drivers/mavlink.md, "Arming", has its limits.
--
--   PERCH_ENABLE  0: arm without a port, as in a field or while it is down
--   PERCH_SYSID   the ports' mavlink-system

local HEARTBEAT, COMMAND_LONG, COMMAND_ACK = 0, 76, 77
local ARM_AUTH, ACCEPTED = 3001, 0
local STEP_MS, ASK_MS = 100, 500
local VALID_MAX_S = 3 -- an abort takes effect by then, even without a link
local DENIED_MS = 1200 -- for so long, a denial outweighs another port's consent
local LANDED_MS = 10000 -- a port needs some seconds to report a landing
local QUEUE = 10
local TABLE_KEY = 163 -- change it if another script's parameters have this key

local check = assert(arming:get_aux_auth_id(), "perch: no free arming check")
arming:set_aux_auth_failed(check, "perch: the script has not started")

assert(param:add_table(TABLE_KEY, "PERCH_", 2), "perch: TABLE_KEY is in use")
assert(param:add_param(TABLE_KEY, 1, "ENABLE", 1))
assert(param:add_param(TABLE_KEY, 2, "SYSID", 10))
local enable, system = Parameter("PERCH_ENABLE"), Parameter("PERCH_SYSID")

mavlink:init(QUEUE, QUEUE)
mavlink:register_rx_msgid(HEARTBEAT)
mavlink:register_rx_msgid(COMMAND_ACK)

local asked_at, accepted_at, denied_at, armed_at, valid_ms
-- The links on which a message has arrived. Only these are known to exist.
local channels = {}

-- The difference is right also when the clock's 32 bits wrap.
local function is_within(now, since, span_ms)
  return since ~= nil and math.ult(now - since, span_ms)
end

-- `message` is a mavlink_message_t. The autopilot has verified its signature,
-- and has dropped messages to other systems. The structure has 291 bytes with a
-- system id of 8 bits, and 298 bytes with the 32-bit id of ArduPilot 4.8.
local function read_answer(now, message)
  local header = #message >= 298 and "<xxxBxxxI4xI3" or "<xxxBxxxBxI3"
  local size, sender, id, start = string.unpack(header, message)
  local payload = message:sub(start, start + size - 1) .. string.rep("\0", 9)
  local command, result, seconds, target = string.unpack("<I2Bxi4B", payload)

  if id ~= COMMAND_ACK or command ~= ARM_AUTH or sender ~= system:get() or
      target == 0 then
    return
  end
  if result == ACCEPTED then
    accepted_at = asked_at
    valid_ms = 1000 * math.max(0, math.min(seconds, VALID_MAX_S))
  else
    accepted_at, denied_at = nil, now
  end
end

local function ask(now)
  local request = string.rep("\0", 28) ..
      string.pack("<I2BBB", ARM_AUTH, system:get(), 0, 0)

  asked_at = now
  for channel in pairs(channels) do
    mavlink:send_chan(channel, COMMAND_LONG, request)
  end
end

-- Return why the aircraft may not arm, or nil.
local function find_refusal()
  local now = millis():toint()

  if enable:get() == 0 then
    return nil
  end
  for _ = 1, QUEUE do
    local message, channel = mavlink:receive_chan()
    if message == nil then
      break
    end
    channels[channel] = true
    read_answer(now, message)
  end

  -- ArduPilot runs no pre-arm check while it is armed. The next arming needs a
  -- new answer.
  if arming:is_armed() then
    asked_at, accepted_at, armed_at = nil, nil, now
  elseif not is_within(now, asked_at, ASK_MS) then
    ask(now)
  end

  if is_within(now, denied_at, DENIED_MS) then
    return "perch: not cleared to take off"
  elseif not is_within(now, accepted_at, valid_ms) then
    accepted_at = nil
    return is_within(now, armed_at, LANDED_MS) and
        "perch: not cleared to take off" or
        "perch: no port answers (PERCH_ENABLE)"
  end
end

-- An error must not end the script while its check is passed.
local function update()
  local is_ok, refusal = pcall(find_refusal)

  if not is_ok then
    arming:set_aux_auth_failed(check, "perch: script error, check PERCH_SYSID")
  elseif refusal ~= nil then
    arming:set_aux_auth_failed(check, refusal)
  else
    arming:set_aux_auth_passed(check)
  end
  return update, STEP_MS
end

return update()
