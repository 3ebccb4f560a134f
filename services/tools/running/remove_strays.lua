-- Remove the stray entries of an inbox. Every admitted entry keeps its ID, so that running judges are not affected.
-- KEYS 1 inbox, 2 offsets, 3 an unused key
-- ARGV service, then the IDs of the stray entries that are not beyond the counter
local function number(id) return tonumber(string.match(id, '^(%d+)')) end
local field = 'last:' .. ARGV[1]
local last = tonumber(redis.call('HGET', KEYS[2], field) or '0')
local text = string.format('%.0f', last)
for i = 2, #ARGV do redis.call('XDEL', KEYS[1], ARGV[i]) end

-- Up to release 0.11.0 a judge could consume a stray entry, and then waits for higher IDs.
local consumed = redis.call('HGET', KEYS[2], 'inbox:' .. ARGV[1]) or '0-0'
if number(consumed) > last then redis.call('HSET', KEYS[2], field, string.match(consumed, '^(%d+)')) end

if redis.call('EXISTS', KEYS[1]) == 0 then return {} end
local info = redis.call('XINFO', 'STREAM', KEYS[1])
for i = 1, #info, 2 do
  if info[i] == 'last-generated-id' and number(info[i + 1]) <= last then return {} end
end

-- A stream never takes an ID below one that it has had, so a copy replaces it. An error leaves the original whole.
redis.call('DEL', KEYS[3])
local from = '-'
repeat
  local page = redis.call('XRANGE', KEYS[1], from, text .. '-0', 'COUNT', 1000)
  for _, item in ipairs(page) do
    redis.call('XADD', KEYS[3], item[1], unpack(item[2]))
    from = '(' .. item[1]
  end
until #page < 1000
if from == '-' then redis.call('DEL', KEYS[1]) else redis.call('RENAME', KEYS[3], KEYS[1]) end
return {}
