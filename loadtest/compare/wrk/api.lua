-- The requests as text, so that a request costs wrk one concatenation. With tokenfile=PATH they carry that token.

local api = {}

-- {'a=1', 'b=2=3'} -> {a = '1', b = '2=3'}
function api.arguments(args)
  local given = {}
  for _, text in ipairs(args) do
    local name, value = text:match('^(%w+)=(.*)$')
    if not name then
      error('expected name=value, found ' .. text)
    end
    given[name] = value
  end
  return given
end

-- All keys have one length, or Content-Length would differ from request to request.
local function name(prefix, number)
  return string.format('%s%010d', prefix, number)
end

-- The two parts of a request's head between which the key goes, if there is one in its path.
local function head(given, method, path, query, length)
  local line = method .. ' ' .. path
  local rest = query .. ' HTTP/1.1\r\nHost: localhost\r\n'
  if given.tokenfile then
    rest = rest .. 'Authorization: Bearer ' .. io.lines(given.tokenfile)() .. '\r\n'
  end
  if length then
    rest = rest .. 'Content-Type: application/json\r\nContent-Length: ' .. length .. '\r\n'
  end
  return line, rest .. '\r\n'
end

-- Two functions from a key's number to a request: PUT, GET.
function api.requests(given)
  local prefix, query = given.prefix, given.query or ''
  local body = '{"value":"' .. string.rep('x', tonumber(given.bytes)) .. '"}'
  local put_line, put_rest = head(given, 'PUT', '/kv/', query, #body)
  local get_line, get_rest = head(given, 'GET', '/kv/', query)
  if given.create then
    put_rest = put_rest:sub(1, -3) .. 'If-None-Match: *\r\n\r\n'
  end
  put_rest = put_rest .. body
  return function(number)
    return put_line .. name(prefix, number) .. put_rest
  end, function(number)
    return get_line .. name(prefix, number) .. get_rest
  end
end

-- A function that yields the request which adds one to the key of number 0.
function api.adds(given)
  local line, rest = head(given, 'PATCH', '/kv/', '?add=1')
  local request = line .. name(given.prefix, 0) .. rest
  return function()
    return request
  end
end

-- A function from a key's number to a request for the page behind it.
function api.pages(given)
  local line, rest = head(given, 'GET', '/kv?prefix=' .. given.prefix .. '&limit=' .. given.page .. '&after=', '')
  return function(number)
    return line .. name(given.prefix, number) .. rest
  end
end

-- A function from a key's number to a request that puts this key and others, far from each other.
function api.batches(given)
  local prefix, count, keys = given.prefix, tonumber(given.batch), tonumber(given.keys)
  local behind = '","value":"' .. string.rep('x', tonumber(given.bytes)) .. '"}'
  local length = count * (#'{"key":"' + #name(prefix, 1) + #behind + 1) + 1
  local line, rest = head(given, 'POST', '/kv', '', length)
  return function(number)
    local writes = {}
    for i = 1, count do
      writes[i] = '{"key":"' .. name(prefix, (number + i * 7919) % keys + 1) .. behind
    end
    return line .. rest .. '[' .. table.concat(writes, ',') .. ']'
  end
end

return api
