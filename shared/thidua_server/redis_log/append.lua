-- Append a judged batch: all checks first, then only writes that cannot fail (Lua has no rollback).
-- KEYS 1 log, 2 open, 3 heads, 4 chains, 5 offsets, 6 inbox, 7 answers, 8 said
-- ARGV prefix, service, expected offset, new offset, position followed to,
--      step, the commit point's identity, the position before the first entry, the services that decided a replayed batch,
--      the judge's token,
--      n, n x (subject, head), n, n x (chain, before, after),
--      n, n entries and n lines 'ID-KEY PUBLISHER HASH OUTCOME CODE CHAIN SUBJECT…' with '-' for absent values,
--      each entry and line ends with a line feed, which entries never contain,
--      n, n x (number of the entry, erasable bytes),
--      n, n x (publisher, event hash, answer),
--      n, n x (number of the entry, traceparent): kept outside the log in a ring buffer of 4096,
--      n, n x (service, ms): the time from which its arrivals continue after a clock correction,
--      n, n x (service, ms): the time that its arrivals must have reached after that correction,
--      further id keys that must be unused, each ended by a line feed
-- The step is '' for a log without a commit point. Otherwise it is one of:
--      'check': only check the preconditions, before the caller commits the batch,
--      'finish': append the caller's committed batch, and end its turn (see take_turn.lua),
--      'answer': consume inbox items that produced no entries, and end the turn,
--      'replay': append a batch that was committed through another server.
-- The offsets field 'committed' holds '<identity> <last position>'.
local prefix, service, step, identity, token, at = ARGV[1], ARGV[2], ARGV[6], ARGV[7], ARGV[10], 11
local is_replay = step == 'replay'
local run = string.match(redis.call('INFO', 'server'), 'run_id:(%w+)')
if not is_replay and redis.call('GET', KEYS[2]) ~= run then return {'gate'} end

local last = 0
if redis.call('EXISTS', KEYS[1]) == 1 then
  local info = redis.call('XINFO', 'STREAM', KEYS[1])
  for i = 1, #info, 2 do
    if info[i] == 'last-generated-id' then last = tonumber(string.match(info[i + 1], '^(%d+)')) end
  end
end
if last < tonumber(ARGV[5]) then return {'shrunk', last} end

local committed = redis.call('HGET', KEYS[5], 'committed')
if step == '' and committed then return {'unmarked'} end
if (step == 'check' or step == 'finish') and committed ~= identity .. ' ' .. last then return {'unmarked'} end
if (step == 'finish' or is_replay) and last ~= tonumber(ARGV[8]) then return {'moved'} end
if not is_replay then
  if committed and redis.call('HGET', KEYS[5], 'numbered:' .. service) ~= run then return {'unnumbered'} end
  local offset = redis.call('HGET', KEYS[5], 'inbox:' .. service) or '0-0'
  if offset ~= ARGV[3] then return {'fenced', offset} end
  -- The judge may have read these items from another server.
  if committed and tonumber(string.match(ARGV[4], '^(%d+)')) > tonumber(redis.call('HGET', KEYS[5], 'last:' .. service)) then
    return {'unnumbered'}
  end
end

local n = tonumber(ARGV[at]); at = at + 1
for i = 1, n do
  local have = redis.call('HGET', KEYS[3], ARGV[at]) or '0'
  if have ~= ARGV[at + 1] then return {'behind', ARGV[at], have} end
  at = at + 2
end
local chains_at = at
n = tonumber(ARGV[at]); at = at + 1
for i = 1, n do
  local have = redis.call('HGET', KEYS[4], ARGV[at]) or ''
  if have ~= ARGV[at + 1] and not is_replay then return {'chain', ARGV[at], have} end
  at = at + 3
end
n = tonumber(ARGV[at])
local entries, lines = ARGV[at + 1], ARGV[at + 2]
for id in string.gmatch(lines .. ARGV[#ARGV], '(%S+)[^\n]*\n') do
  if id ~= '-' and not is_replay and redis.call('HEXISTS', prefix .. 'ids:' .. string.sub(id, 1, 3), string.sub(id, 4)) == 1 then
    return {'id', id}
  end
end
if step == 'check' then return {'free', last} end
local turn_ends, holder = nil, nil
if step ~= '' then turn_ends, holder = string.match(redis.call('HGET', KEYS[5], 'reserved') or '', '^(%d+) (%S+)') end
if is_replay and holder and holder ~= token then
  -- The judge whose turn it is may be about to append this batch itself, with its erasable bytes.
  local remaining = tonumber(turn_ends) / 1000 - tonumber(redis.call('TIME')[1])
  if remaining > 0 and remaining <= 4 then return {'reserved'} end
end
local erasable_at = at + 3
local answers_at = erasable_at + 1 + 2 * tonumber(ARGV[erasable_at])

local heads, first, ends = {}, last + 1, 0
local positions_by_key, arrived, has_chains = {}, '', true
for id, publisher, hash, outcome, code, chain, subjects in
    string.gmatch(lines, '(%S+) (%S+) (%S+) (%S+) (%S+) (%S+)([^\n]*)\n') do
  last = last + 1
  -- A plain search: a pattern would take longer over an entry's bytes than XADD does.
  local begins = ends + 1
  ends = string.find(entries, '\n', begins, true)
  local entry, place, position = string.sub(entries, begins, ends - 1), struct.pack('>I4', last), tostring(last)
  redis.call('XADD', KEYS[1], position .. '-0', 'e', entry)
  local rx, key = string.sub(entry, 14, 37), prefix .. 'links:' .. chain
  if rx > arrived then arrived = rx end
  if chain == '-' then has_chains = false end
  positions_by_key[key] = (positions_by_key[key] or '') .. place
  if id ~= '-' then redis.call('HSET', prefix .. 'ids:' .. string.sub(id, 1, 3), string.sub(id, 4), position) end
  if publisher ~= '-' then
    redis.call('XADD', prefix .. 'receipts:' .. publisher, 'MAXLEN', '~', '1000', '*', 'hash', hash,
      'position', position, 'outcome', outcome, 'code', code == '-' and '' or code)
  end
  for subject in string.gmatch(subjects, '%S+') do
    key = prefix .. 'under:' .. subject
    if heads[subject] ~= last then positions_by_key[key] = (positions_by_key[key] or '') .. place end
    heads[subject] = last
  end
end
at = erasable_at + 1
for i = 1, tonumber(ARGV[erasable_at]) do
  redis.call('HSET', KEYS[8], first + tonumber(ARGV[at]), ARGV[at + 1]); at = at + 2
end
for subject, position in pairs(heads) do redis.call('HSET', KEYS[3], subject, position) end
at = chains_at + 1
for i = 1, tonumber(ARGV[chains_at]) do
  redis.call('HSET', KEYS[4], ARGV[at], ARGV[at + 2]); at = at + 3
end
at = answers_at + 1
for i = 1, tonumber(ARGV[answers_at]) do
  redis.call('XADD', KEYS[7], 'MAXLEN', '~', 10000, '*', 'hash', ARGV[at + 1], 'answer', ARGV[at + 2])
  if ARGV[at] ~= '' then
    redis.call('XADD', prefix .. 'receipts:' .. ARGV[at], 'MAXLEN', '~', 1000, '*', 'hash', ARGV[at + 1], 'answer', ARGV[at + 2])
  end
  at = at + 3
end
if step == 'finish' or is_replay then redis.call('HSET', KEYS[5], 'committed', identity .. ' ' .. last) end
if holder == token and not is_replay then redis.call('HSET', KEYS[5], 'reserved', '') end
if is_replay then
  -- These services must decide again, even a batch that has no entries and so no preconditions; see renumber_inbox.lua.
  for name in string.gmatch(ARGV[9], '%S+') do redis.call('HSET', KEYS[5], 'numbered:' .. name, '') end
else
  redis.call('HSET', KEYS[5], 'inbox:' .. service, ARGV[4])
  local consumed = tonumber(string.match(ARGV[4], '^(%d+)'))
  redis.call('XTRIM', KEYS[6], 'MINID', (consumed + 1) .. '-0')
end
n = tonumber(ARGV[at]); at = at + 1
local corrected_at = at + 2 * n
for i = 1, tonumber(ARGV[corrected_at]) do
  redis.call('HSET', prefix .. 'clock', ARGV[corrected_at + 2 * i - 1], ARGV[corrected_at + 2 * i])
end
local floors_at = corrected_at + 2 * tonumber(ARGV[corrected_at]) + 1
for i = 1, tonumber(ARGV[floors_at]) do
  local other, floor = ARGV[floors_at + 2 * i - 1], ARGV[floors_at + 2 * i]
  if tonumber(redis.call('HGET', prefix .. 'clock', other) or '-1') < tonumber(floor) then
    redis.call('HSET', prefix .. 'clock', other, floor)
  end
end
-- Traces are written last and errors are ignored, because an older ACL may forbid the write.
for i = 1, n do
  local position = first + tonumber(ARGV[at])
  redis.pcall('HSET', prefix .. 'traces', position % 4096, position .. ' ' .. ARGV[at + 1]); at = at + 2
end
-- Index the new entries as index.lua does, provided that all earlier entries are indexed.
local indexed = redis.pcall('HMGET', prefix .. 'indexed', 'position', 'clock')
if has_chains and last >= first and indexed[1] == tostring(first - 1) then
  if arrived < (indexed[2] or '') then arrived = indexed[2] end
  if type(redis.pcall('HSET', prefix .. 'indexed', 'position', last, 'clock', arrived)) == 'number' then
    for key, packed in pairs(positions_by_key) do redis.call('APPEND', key, packed) end
  end
end
return {'ok', first, last}
