-- Index the next log entries, unless they are already indexed or earlier entries are still missing.
-- KEYS 1 the last indexed position
-- ARGV prefix, the position before the first entry, one line 'HASH PUBLISHER' per entry ('-' for a service's event),
--      each ended by a line feed
-- Returns the new last indexed position.
local prefix, position = ARGV[1], tonumber(ARGV[2])
local indexed = tonumber(redis.call('GET', KEYS[1]) or '0')
if indexed ~= position then return indexed end
for hash, publisher in string.gmatch(ARGV[3], '(%S+) (%S+)\n') do
  position = position + 1
  redis.call('HSET', prefix .. 'places:' .. string.sub(hash, 1, 2), string.sub(hash, 3, 22), position)
  if publisher ~= '-' then redis.call('XADD', prefix .. 'entries:' .. publisher, position .. '-0', 'e', '') end
end
redis.call('SET', KEYS[1], position)
return position
