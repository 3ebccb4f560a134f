-- Give one judge its turn to decide and commit a batch, or end that turn. Turns only avoid wasted work: conflicting
-- decisions, and races that a bucket may resolve slowly. No guarantee depends on them.
-- KEYS 1 offsets
-- ARGV the judge's token, the turn's length in ms (0 ends it), service, the inbox offset that the judge expects
-- The field 'reserved' holds '<end in ms> <token>'.
-- Returns 'ok', 'reserved' while it is another judge's turn, or 'fenced' and the offset if a replica has consumed more.
local ends, holder = string.match(redis.call('HGET', KEYS[1], 'reserved') or '', '^(%d+) (%S+)')
local length = tonumber(ARGV[2])
if length == 0 then
  if holder == ARGV[1] then redis.call('HSET', KEYS[1], 'reserved', '') end
  return {'ok'}
end
local offset = redis.call('HGET', KEYS[1], 'inbox:' .. ARGV[3]) or '0-0'
if tonumber(string.match(offset, '^(%d+)')) > tonumber(string.match(ARGV[4], '^(%d+)')) then return {'fenced', offset} end
local time = redis.call('TIME')
local now = tonumber(time[1]) * 1000 + math.floor(tonumber(time[2]) / 1000)
-- A turn that began on a server with another clock may end too far in the future.
local remaining = tonumber(ends or '0') - now
if holder ~= ARGV[1] and remaining > 0 and remaining <= length then return {'reserved'} end
redis.call('HSET', KEYS[1], 'reserved', string.format('%.0f', now + length) .. ' ' .. ARGV[1])
return {'ok'}
