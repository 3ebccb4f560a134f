-- Give the pending items of an inbox new, higher ids if the log's recent history came from another Redis server.
-- Another server may have used the same ids for other items; the new ids fence off every judge that still holds those.
-- KEYS 1 inbox, 2 offsets, 3 clock
-- ARGV service, the inbox id up to which the caller has consumed items
-- The field 'numbered:<service>' holds the run id of the server that numbered the inbox, or 'after <ms>' if entries that
-- arrived up to that time were added from the commit point. Arrivals never decrease in the log, so earlier ones are raised.
-- Returns 1 if the inbox was renumbered, otherwise 0; then its offset.
local service, consumed = ARGV[1], tonumber(string.match(ARGV[2], '^(%d+)'))
local run = string.match(redis.call('INFO', 'server'), 'run_id:(%w+)')
local numbered = redis.call('HGET', KEYS[2], 'numbered:' .. service) or ''
local offset = redis.call('HGET', KEYS[2], 'inbox:' .. service) or '0-0'
local done = tonumber(string.match(offset, '^(%d+)'))
-- Writing to the offsets of an empty log would prevent its initialisation.
if (numbered == run and done >= consumed) or not redis.call('HGET', KEYS[2], 'committed') then return {0, offset} end

local function text(number) return string.format('%.0f', number) end
local earliest = tonumber(string.match(numbered, '^after (%d+)') or '0')
local last = tonumber(redis.call('HGET', KEYS[2], 'last:' .. service) or '0')
-- The clock in tenths of a millisecond outruns any inbox, so the ids also exceed those that other servers have used.
local base = math.max(tonumber(redis.call('TIME')[1]) * 10000, last + 1, consumed + 1)
local id, from = base, done + 1
repeat
  local page = redis.call('XRANGE', KEYS[1], text(from) .. '-0', text(last) .. '-0', 'COUNT', 1000)
  for _, item in ipairs(page) do
    local fields = item[2]
    fields[2] = text(math.max(tonumber(fields[2]), earliest))
    id, from = id + 1, tonumber(string.match(item[1], '^(%d+)')) + 1
    redis.call('XADD', KEYS[1], text(id) .. '-0', unpack(fields))
  end
until #page < 1000
redis.call('XTRIM', KEYS[1], 'MINID', text(base) .. '-0')
if earliest > tonumber(redis.call('HGET', KEYS[3], service) or '0') then redis.call('HSET', KEYS[3], service, text(earliest)) end
offset = text(base) .. '-0'
redis.call('HSET', KEYS[2], 'inbox:' .. service, offset, 'last:' .. service, text(id), 'numbered:' .. service, run)
return {1, offset}
