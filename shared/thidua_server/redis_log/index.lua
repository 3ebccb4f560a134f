-- Index the next log entries by subject and by chain, unless they are already indexed.
-- KEYS 1 the index's last position and latest arrival
-- ARGV prefix, the position before the first entry, the latest arrival among the entries,
--      per entry a line 'CHAIN SUBJECT…' ended by a line feed
-- Returns the last indexed position. Each position is stored as four big-endian bytes.
local prefix, at, arrived = ARGV[1], tonumber(ARGV[2]), ARGV[3]
local indexed = redis.call('HMGET', KEYS[1], 'position', 'clock')
local last_indexed = tonumber(indexed[1] or '0')
if last_indexed ~= at then return last_indexed end
local places = {}
for chain, subjects in string.gmatch(ARGV[4], '(%S+)([^\n]*)\n') do
  at = at + 1
  local place, key = struct.pack('>I4', at), prefix .. 'links:' .. chain
  places[key] = (places[key] or '') .. place
  for subject in string.gmatch(subjects, '%S+') do
    key = prefix .. 'under:' .. subject
    places[key] = (places[key] or '') .. place
  end
end
if arrived < (indexed[2] or '') then arrived = indexed[2] end
redis.call('HSET', KEYS[1], 'position', at, 'clock', arrived)
for key, packed in pairs(places) do redis.call('APPEND', key, packed) end
return at
