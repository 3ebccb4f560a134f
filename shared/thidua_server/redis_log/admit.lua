-- Add events, dry runs and wake-ups to inboxes. The arrival time is set here and never decreases.
-- KEYS 1 open, 2 clock, 3 offsets
-- ARGV prefix, sandbox '1' or '0', the expected clock time in ms and the allowed deviation ('' if unknown),
--      drained publisher or '', its expected offset, its new offset,
--      the maximum inbox length (0 for no limit),
--      '' or, if any item is traced, 55 characters for each item: its traceparent, or blanks,
--      n lines 'SERVICE SUBJECT ARRIVAL KIND' (the arrival, in ms, is used only in a sandbox; the kind is 'jws', 'dry' or 'wake')
--      and n item contents; each line and content ends with a line feed, which items never contain,
--      n, n x (event hash, answer), n, n x (event hash, position, outcome, code): sent to the drained publisher
-- Returns, per item, the inbox id or 'clock <ms>' if a sandbox subject already has a later arrival; then the clock time;
-- then each service's name and the arrival time of its last item.
local prefix, sandbox, expected, max_skew_ms, publisher = ARGV[1], ARGV[2] == '1', ARGV[3], ARGV[4], ARGV[5]
local run = string.match(redis.call('INFO', 'server'), 'run_id:(%w+)')
if redis.call('GET', KEYS[1]) ~= run then return {'gate'} end
if publisher ~= '' then
  local have = redis.call('HGET', KEYS[3], 'in:' .. publisher) or '0-0'
  if have ~= ARGV[6] then return {'fenced', have} end
end
local time = redis.call('TIME')
local now = tonumber(time[1]) * 1000 + math.floor(tonumber(time[2]) / 1000)
if not sandbox and expected ~= '' and math.abs(now - tonumber(expected)) > tonumber(max_skew_ms) then
  return {'jumped', string.format('%.0f', now)}
end
local max_inbox_length, traces = tonumber(ARGV[8]), ARGV[9]
local more, last, inboxes = {}, {}, 0
for service in string.gmatch(ARGV[10], '(%S+)[^\n]*\n') do more[service] = (more[service] or 0) + 1 end
for service, count in pairs(more) do
  inboxes = inboxes + 1
  last[service] = tonumber(redis.call('HGET', KEYS[3], 'last:' .. service) or '0')
  if max_inbox_length > 0 then
    local done = redis.call('HGET', KEYS[3], 'inbox:' .. service) or '0-0'
    local waiting = last[service] - tonumber(string.match(done, '^(%d+)'))
    if waiting + count > max_inbox_length then return {'full', service, waiting} end
  end
end
local function next_id(service) return string.format('%.0f-0', last[service] + 1) end
-- Lua has no rollback, so an XADD that Redis refuses must be the first write. With one inbox it is.
-- With several, an inbox that has had a higher ID is tried at once, which ends the script with Redis's own error.
if inboxes > 1 then
  for service in pairs(more) do
    local info = redis.pcall('XINFO', 'STREAM', prefix .. 'inbox:' .. service)
    for i = 1, #info, 2 do
      if info[i] == 'last-generated-id' and tonumber(string.match(info[i + 1], '^(%d+)')) > last[service] then
        redis.call('XADD', prefix .. 'inbox:' .. service, next_id(service), 'rx', 0)
      end
    end
  end
end
local ids, arrivals, ends = {}, {}, 0
for service, subject, arrival, kind in string.gmatch(ARGV[10], '(%S+) (%S+) (%S+) (%S+)\n') do
  local begins = ends + 1
  ends = string.find(ARGV[11], '\n', begins, true)
  local item, i, field, rx = string.sub(ARGV[11], begins, ends - 1), #ids + 1, service, now
  if sandbox then field, rx = subject, tonumber(arrival) end
  local seen = tonumber(redis.call('HGET', KEYS[2], field) or '-1')
  if sandbox and kind ~= 'wake' and rx < seen then
    ids[i] = 'clock ' .. string.format('%.0f', seen)
  else
    if rx < seen then rx = seen end
    local text = string.format('%.0f', rx)
    local id = next_id(service)
    local trace = string.sub(traces, 55 * i - 54, 55 * i)
    if trace == '' or string.sub(trace, 1, 1) == ' ' then
      redis.call('XADD', prefix .. 'inbox:' .. service, id, 'rx', text, kind, item)
    else
      redis.call('XADD', prefix .. 'inbox:' .. service, id, 'rx', text, kind, item, 'traceparent', trace)
    end
    last[service] = redis.call('HINCRBY', KEYS[3], 'last:' .. service, 1)
    if rx > seen and kind ~= 'dry' then redis.call('HSET', KEYS[2], field, text) end
    ids[i], arrivals[service] = id, text
  end
end
if publisher ~= '' then
  local receipts, n, at = prefix .. 'receipts:' .. publisher, tonumber(ARGV[12]), 13
  for i = 1, n do
    redis.call('XADD', receipts, 'MAXLEN', '~', 1000, '*', 'hash', ARGV[at], 'answer', ARGV[at + 1])
    at = at + 2
  end
  n = tonumber(ARGV[at]); at = at + 1
  for i = 1, n do
    redis.call('XADD', receipts, 'MAXLEN', '~', 1000, '*', 'hash', ARGV[at], 'position', ARGV[at + 1],
      'outcome', ARGV[at + 2], 'code', ARGV[at + 3])
    at = at + 4
  end
  redis.call('HSET', KEYS[3], 'in:' .. publisher, ARGV[7])
  redis.call('XTRIM', prefix .. 'in:' .. publisher, 'MINID', ARGV[7])
  redis.call('XDEL', prefix .. 'in:' .. publisher, ARGV[7])
end
local times = {}
for service, text in pairs(arrivals) do times[#times + 1] = {service, text} end
return {'ok', ids, string.format('%.0f', now), times}
