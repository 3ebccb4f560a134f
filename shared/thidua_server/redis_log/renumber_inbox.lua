-- Give the pending items of an inbox new, higher ids if a judge may hold items from another Redis server's inbox.
-- That server may have used the same ids for other items. The new ids fence off every judge that still holds those.
-- KEYS 1 inbox, 2 offsets
-- ARGV service, an inbox id that the caller has seen and that this inbox must have passed, a random number of ids to skip
-- The field 'numbered:<service>' holds the run id of the server that numbered the inbox; append.lua clears it at a replay.
-- The field 'base:<service>' holds the id at which that numbering starts.
-- Returns that id and the inbox offset.
local service, seen = ARGV[1], tonumber(string.match(ARGV[2], '^(%d+)'))
local run = string.match(redis.call('INFO', 'server'), 'run_id:(%w+)')
local offset = redis.call('HGET', KEYS[2], 'inbox:' .. service) or '0-0'
local done = tonumber(string.match(offset, '^(%d+)'))
local is_current = redis.call('HGET', KEYS[2], 'numbered:' .. service) == run and done >= seen
-- Writing to the offsets of an empty log would prevent its initialisation.
if is_current or not redis.call('HGET', KEYS[2], 'committed') then
  return {redis.call('HGET', KEYS[2], 'base:' .. service) or '0', offset}
end

local function text(number) return string.format('%.0f', number) end
local last = tonumber(redis.call('HGET', KEYS[2], 'last:' .. service) or '0')
local base = math.max(last, seen) + tonumber(ARGV[3])
local id, from = base, done + 1
repeat
  local page = redis.call('XRANGE', KEYS[1], text(from) .. '-0', text(last) .. '-0', 'COUNT', 1000)
  for _, item in ipairs(page) do
    from = tonumber(string.match(item[1], '^(%d+)')) + 1
    -- Any other ID is a stray entry's, which a new one would pass off as admitted.
    if string.sub(item[1], -2) == '-0' then
      id = id + 1
      redis.call('XADD', KEYS[1], text(id) .. '-0', unpack(item[2]))
    end
  end
until #page < 1000
redis.call('XTRIM', KEYS[1], 'MINID', text(base) .. '-0')
offset = text(base) .. '-0'
redis.call('HSET', KEYS[2], 'inbox:' .. service, offset, 'last:' .. service, text(id),
  'numbered:' .. service, run, 'base:' .. service, text(base))
return {text(base), offset}
