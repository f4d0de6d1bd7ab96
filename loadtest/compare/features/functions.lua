#!lua name=features
-- What an application would load into Valkey for the features that it has no command for.

-- Gives a lock to the holder args[2], or releases it if there is none. Only the holder args[1] may do so.
redis.register_function('replace_holder', function(keys, args)
  if redis.call('GET', keys[1]) ~= args[1] then return redis.error_reply('the lock has another holder') end
  if args[2] then return redis.call('SET', keys[1], args[2], 'EX', 30) end
  return redis.call('DEL', keys[1])
end)

-- The generic cell rate algorithm, for args[1] calls in args[2] seconds. Returns 1 if the call is allowed.
redis.register_function('rate_limit', function(keys, args)
  local time = redis.call('TIME')
  local now, period = time[1] * 1e6 + time[2], args[2] * 1e6
  local full_at = math.max(tonumber(redis.call('GET', keys[1])) or now, now) + period / args[1]
  if full_at - now > period then return 0 end
  redis.call('SET', keys[1], string.format('%.0f', full_at), 'PX', math.ceil((full_at - now) / 1000))
  return 1
end)
