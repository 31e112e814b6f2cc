-- tests/support/extras/arming_script.lua -- plays ArduPilot for the script arg[1].
-- arg[2] is the size of a system id in bytes: 1, or 4 as in ArduPilot 4.8.
--
-- The bindings follow AP_Scripting/lua_bindings.cpp of ArduPilot 4.6. There are
-- no others, so a script that tried to steer or disarm would fail here.

local now = math.maxinteger - 5000 -- the clock wraps during the cases
local values, inbox, requests = {}, {}, 0
local is_armed, refusal = false, nil
local RADIO, accepted_ids = 1, {}

function millis()
  return {toint = function() return now end}
end
function Parameter(name)
  return {get = function() return values[name] + 0.0 end}
end
param = {
  add_table = function() return true end,
  add_param = function(_, _, _, name, value)
    values["PERCH_" .. name] = value
    return true
  end,
}
arming = {
  get_aux_auth_id = function() return 0 end,
  is_armed = function() return is_armed end,
  set_aux_auth_passed = function() refusal = nil end,
  set_aux_auth_failed = function(_, _, text)
    assert(#("PreArm: " .. text) < 50)
    refusal = text
  end,
}
mavlink = {
  init = function() end,
  register_rx_msgid = function(_, id) accepted_ids[id] = true end,
  receive_chan = function() return table.remove(inbox, 1), RADIO end,
  send_chan = function(_, channel, id, payload)
    -- The script could catch an error.
    if channel ~= RADIO then
      print("the script sends on a link that it has never heard")
      os.exit(1)
    end
    assert(id == 76 and payload:sub(29) == "\xb9\x0b\x0a\0\0")
    requests = requests + 1
  end,
}

local update, step_ms = dofile(arg[1])

local function advance(span_ms)
  for _ = 1, span_ms, step_ms do
    now = now + step_ms
    update, step_ms = update()
  end
end

-- Deliver a message as the whole structure mavlink_message_t.
local function deliver(sender, id, payload)
  local size = assert(({["1"] = 291, ["4"] = 298})[arg[2]])
  local message = string.pack("<I2BBBBBI" .. arg[2] .. "BI3",
    0, 0xfd, #payload, 0, 0, 0, sender, 191, id) .. payload

  table.insert(inbox, message .. string.rep("\0", size - #message))
end

-- Deliver a COMMAND_ACK. By default it accepts for 3 s.
local function answer(ack)
  deliver(ack.sender or 10, 77, string.pack("<I2BBi4BB", ack.command or 3001,
    ack.result or 0, 0, ack.seconds or 3, ack.target or 1, 1))
  advance(step_ms)
end

-- It asks once it has heard a heartbeat.
advance(1000)
assert(refusal:find("no port answers") and requests == 0 and accepted_ids[0])
deliver(10, 0, string.pack("<I4BBBBB", 0, 18, 8, 0, 4, 3))
advance(1000)
assert(requests > 0)

-- Silence and answers to others permit nothing.
answer{sender = 255}
if arg[2] == "4" then
  answer{sender = 0x100 + 10}
end
answer{command = 400}
answer{target = 0}
assert(refusal:find("no port answers") and requests > 0)
answer{seconds = -1}
assert(refusal)

-- An authorisation expires, after 3 s at the latest.
for _, seconds in ipairs{1, 3, 600} do
  answer{seconds = seconds}
  advance(1000 * math.min(seconds, 3) - 700)
  assert(not refusal)
  advance(700)
  assert(refusal)
end

-- An abort counts at once, and also against another port.
answer{}
answer{result = 1}
answer{}
assert(refusal:find("not cleared"))
advance(1200)
assert(not refusal)

-- An armed aircraft sends nothing, and needs a new answer afterwards.
is_armed, requests = true, 0
answer{}
advance(1000)
assert(requests == 0)
is_armed = false
advance(step_ms)
assert(refusal:find("not cleared")) -- the port is not down

-- An error refuses, and the way out still works.
answer{}
values.PERCH_SYSID = 300
advance(600)
assert(refusal:find("script error"))
values.PERCH_ENABLE = 0
advance(step_ms)
assert(not refusal)
