-- Store a draft in one of its owner's slots, or delete it.
-- KEYS the owner's slots
-- ARGV the draft's id, the version it is based on, its text (empty to delete), byte limit for all drafts, expiry in seconds
-- Returns 'kept', 'changed' if a different version is stored, or 'full'.
local own, free, bytes_left = nil, nil, tonumber(ARGV[4]) - #ARGV[3]
for _, slot in ipairs(KEYS) do
  local text = redis.call('GET', slot) or ''
  local id, version = string.match(text, '^(%S+) (%d+)\n')
  if id == ARGV[1] then
    if version ~= ARGV[2] then return 'changed' end
    own = slot
  elseif id then
    bytes_left = bytes_left - #text
  else
    free = free or slot
  end
end
if ARGV[3] == '' then
  if own then redis.call('DEL', own) end
  return 'kept'
end
if bytes_left < 0 or not (own or free) then return 'full' end
redis.call('SET', own or free, ARGV[3], 'EX', ARGV[5])
return 'kept'
