/** Who a caller is: {@link io.kvorum.gateway.auth.Authenticator} finds it out by what the node's files of access say. */
package io.kvorum.gateway.auth;
