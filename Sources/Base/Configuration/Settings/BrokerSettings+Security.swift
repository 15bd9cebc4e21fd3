extension BrokerSettings {
    /// TLS, SASL and delegation tokens.
    static let security: [Setting] = [
        Setting(
            "connections.max.reauth.ms", .long, "0",
            "Maximum time in milliseconds for which a SASL authentication is valid. Then the client must authenticate again. 0 means no limit."
        ),
        Setting(
            "sasl.server.max.receive.size", .int, "524288", in: .atLeast(1),
            "Maximum size in bytes of a request before the client has logged in."),
        Setting(
            "security.providers", .string, nil,
            "Not supported. Java security providers. The broker does not start if it is set."),
        Setting(
            "principal.builder.class", .class,
            "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder",
            update: .perBroker,
            "Not supported. Java class that creates principals. A broker with TLS or SASL does not start with another one than Kafka's."
        ),
        Setting(
            "ssl.client.auth", .string, "none",
            in: .oneOfAnyCase(["required", "requested", "none"]), update: .perBroker,
            "Client certificates: required, requested or none. On a listener with SASL, only listener.name.NAME.ssl.client.auth has an effect."
        ),
        Setting(
            "ssl.principal.mapping.rules", .string, "DEFAULT",
            "Rules that turn the name in a client certificate into a principal, as a list of DEFAULT and RULE:pattern/replacement/[LU]. DEFAULT uses the whole name."
        ),
        Setting(
            "ssl.allow.dn.changes", .boolean, "false",
            "No effect. New certificates can always have another name."),
        Setting(
            "ssl.allow.san.changes", .boolean, "false",
            "No effect. New certificates can always have other alternative names."),
        Setting(
            "ssl.protocol", .string, "TLSv1.3", update: .perBroker,
            "No effect. ssl.enabled.protocols sets the TLS versions."),
        Setting(
            "ssl.provider", .string, nil, update: .perBroker,
            "Not supported. Java security provider for TLS. The broker does not start if it is set."
        ),
        Setting(
            "ssl.enabled.protocols", .list, "TLSv1.2,TLSv1.3", in: .distinct, update: .perBroker,
            "TLS versions that clients can use: TLSv1.2 and TLSv1.3."),
        Setting(
            "ssl.keystore.type", .string, "JKS", update: .perBroker,
            "No effect. The broker recognizes PEM, PKCS12 and JKS by their content."),
        Setting(
            "ssl.keystore.location", .string, nil, update: .perBroker,
            "File with the private key and the certificates of the broker, as PEM, PKCS12 or JKS. The broker reads it again when it changes."
        ),
        Setting(
            "ssl.keystore.password", .password, nil, update: .perBroker,
            "Password of a key store in PKCS12 or JKS."),
        Setting(
            "ssl.key.password", .password, nil, update: .perBroker,
            "Password of the private key, if it is not that of the key store."),
        Setting(
            "ssl.keystore.key", .password, nil, update: .perBroker,
            "Private key of the broker as PEM text."),
        Setting(
            "ssl.keystore.certificate.chain", .password, nil, update: .perBroker,
            "Certificates of the broker as PEM text."),
        Setting(
            "ssl.truststore.type", .string, "JKS", update: .perBroker,
            "No effect. The broker recognizes PEM, PKCS12 and JKS by their content."),
        Setting(
            "ssl.truststore.location", .string, nil, update: .perBroker,
            "File with the certificates that the broker trusts, as PEM, PKCS12 or JKS. A PEM file can contain revocation lists. The broker reads it again when it changes."
        ),
        Setting(
            "ssl.truststore.password", .password, nil, update: .perBroker,
            "Password of a trust store in PKCS12 or JKS. Without it, the integrity of a JKS file is not checked."
        ),
        Setting(
            "ssl.truststore.certificates", .password, nil, update: .perBroker,
            "Certificates that the broker trusts, and revocation lists, as PEM text."),
        Setting(
            "ssl.keymanager.algorithm", .string, nil, update: .perBroker,
            "No effect. Java algorithm of the key manager."),
        Setting(
            "ssl.trustmanager.algorithm", .string, nil, update: .perBroker,
            "No effect. Java algorithm of the trust manager."),
        Setting(
            "ssl.endpoint.identification.algorithm", .string, "https", update: .perBroker,
            "Check of the host name in another broker's certificate: https, or empty for no check. An empty variable counts."
        ),
        Setting(
            "ssl.secure.random.implementation", .string, nil, update: .perBroker,
            "No effect. Java source of random numbers."),
        Setting(
            "ssl.cipher.suites", .list, "", in: .distinct, update: .perBroker,
            "Cipher suites that clients can use, in the names of Java or OpenSSL. An empty list means the defaults of OpenSSL."
        ),
        Setting(
            "ssl.engine.factory.class", .class, nil, update: .perBroker,
            "Not supported. Java class that creates TLS engines. A broker with TLS does not start with another one than Kafka's."
        ),
        Setting(
            "sasl.mechanism.inter.broker.protocol", .string, nil, update: .perBroker,
            "SASL mechanism for connections between brokers. The default is the first enabled mechanism whose login module has a username and a password, or a keytab."
        ),
        Setting(
            // Kafka's default is GSSAPI, which needs a keytab.
            "sasl.enabled.mechanisms", .list, "SCRAM-SHA-256,SCRAM-SHA-512", in: .distinct,
            update: .perBroker,
            "SASL mechanisms that clients can use: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER and GSSAPI (Kerberos)."
        ),
        Setting(
            "strom.sasl.plain.without.tls", .boolean, "false",
            "If true, other machines can log in by PLAIN without TLS. Everybody on the network can then read their passwords."
        ),
        Setting(
            "strom.sasl.jaas.file", .string, nil,
            "File with login modules in JAAS format, in sections called KafkaServer or listener.KafkaServer. KAFKA_OPTS=-Djava.security.auth.login.config=FILE sets it too."
        ),
        Setting(
            "strom.admin.users", .password, nil,
            "Users who may read the metrics of strom.admin.listener, by HTTP Basic: NAME:PASSWORD,NAME:PASSWORD. If it is not set, the metrics take the credentials of Kafka's clients, if those need any. The health pages need no authentication."
        ),
        Setting(
            "strom.ssl.kernel.enable", .boolean, "true",
            "Whether the kernel encrypts what TLS listeners send, if it has the module tls. Fetched records are then sent without a copy."
        ),
        Setting(
            "strom.sasl.login.timeout.ms", .int, "10000", in: .atLeast(1),
            "Time in which a new connection to a SASL listener must log in. It begins after the TLS handshake."
        ),
        Setting(
            "strom.add.scram", .password, nil,
            "Users of a new cluster, as kafka-storage format --add-scram has them: SCRAM-SHA-512=[name=NAME,password=PASSWORD]. No effect on a cluster that exists."
        ),
        Setting(
            "sasl.server.callback.handler.class", .class, nil,
            "Java class that checks the tokens of OAUTHBEARER: OAuthBearerValidatorCallbackHandler, which is the default, or OAuthBearerUnsecuredValidatorCallbackHandler, which accepts tokens without a signature. The broker does not start with a class that is not Kafka's."
        ),
        Setting(
            "sasl.kerberos.principal.to.local.rules", .list, "DEFAULT", in: .distinct,
            update: .perBroker,
            "Rules that turn a Kerberos principal into the name of a user. The first one that applies counts. DEFAULT takes the first part of a principal of the default realm."
        ),
        Setting(
            "sasl.jaas.config", .password, nil, in: .login, update: .perBroker,
            "Login module and users in JAAS format, for one listener and one mechanism: listener.name.sasl_ssl.plain.sasl.jaas.config."
        ),
        Setting(
            "sasl.client.callback.handler.class", .class, nil,
            "No effect. Java class for callbacks of SASL clients."),
        Setting(
            "sasl.login.class", .class, nil,
            "No effect. Java class for authentication."),
        Setting(
            "sasl.login.callback.handler.class", .class, nil,
            "No effect. Java class for authentication callbacks."),
        Setting(
            "sasl.kerberos.service.name", .string, nil, update: .perBroker,
            "First part of the Kerberos principals of the other nodes. The default is the option serviceName of the login module, or kafka."
        ),
        Setting(
            "sasl.kerberos.kinit.cmd", .string, "/usr/bin/kinit", update: .perBroker,
            "No effect. Path of the command kinit."),
        Setting(
            "sasl.kerberos.ticket.renew.window.factor", .double, "0.8", update: .perBroker,
            "No effect. Share of a ticket's lifetime after which Kafka renews it."),
        Setting(
            "sasl.kerberos.ticket.renew.jitter", .double, "0.05", update: .perBroker,
            "No effect. Random share that Kafka adds to the time of renewal."),
        Setting(
            "sasl.kerberos.min.time.before.relogin", .long, "60000", update: .perBroker,
            "No effect. Minimum time in milliseconds between two Kerberos authentications."),
        Setting(
            "sasl.login.refresh.window.factor", .double, "0.8", update: .perBroker,
            "Share of a credential's lifetime after which the broker refreshes it."),
        Setting(
            "sasl.login.refresh.window.jitter", .double, "0.05", update: .perBroker,
            "Random share that the broker adds to the time of the refresh."),
        Setting(
            "sasl.login.refresh.min.period.seconds", .short, "60", update: .perBroker,
            "Minimum time in seconds before the broker refreshes a credential."),
        Setting(
            "sasl.login.refresh.buffer.seconds", .short, "300", update: .perBroker,
            "Time in seconds before the end of a credential at which the broker refreshes it."
        ),
        Setting(
            "sasl.login.connect.timeout.ms", .int, nil,
            "Timeout in milliseconds of connections to an identity provider."),
        Setting(
            "sasl.login.read.timeout.ms", .int, nil,
            "Timeout in milliseconds of responses from an identity provider."),
        Setting(
            "sasl.login.retry.backoff.max.ms", .long, "10000",
            "Maximum time in milliseconds between attempts to log in."),
        Setting(
            "sasl.login.retry.backoff.ms", .long, "100",
            "Time in milliseconds between the first attempts to log in."),
        Setting(
            "sasl.oauthbearer.jwt.retriever.class", .class,
            "org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever",
            "No effect. Java class that fetches tokens."),
        Setting(
            "sasl.oauthbearer.jwt.validator.class", .class,
            "org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator",
            "Not supported. Java class that checks tokens. A broker with OAUTHBEARER does not start with another one than Kafka's."
        ),
        Setting(
            "sasl.oauthbearer.scope", .string, nil,
            "Scope that brokers request for their tokens."),
        Setting(
            "sasl.oauthbearer.client.credentials.client.id", .string, nil,
            "Client id with which brokers request tokens."),
        Setting(
            "sasl.oauthbearer.client.credentials.client.secret", .password, nil,
            "Client secret with which brokers request tokens."),
        Setting(
            "sasl.oauthbearer.assertion.algorithm", .string, "RS256",
            in: .oneOf(["ES256", "RS256"]), "No effect yet. Algorithm that signs assertions."),
        Setting(
            "sasl.oauthbearer.assertion.claim.aud", .string, nil,
            "No effect yet. Audience of assertions."),
        Setting(
            "sasl.oauthbearer.assertion.claim.exp.seconds", .int, "300", in: .between(0, 86400),
            "No effect yet. Time in seconds for which an assertion is valid."),
        Setting(
            "sasl.oauthbearer.assertion.claim.iss", .string, nil,
            "No effect yet. Issuer of assertions."),
        Setting(
            "sasl.oauthbearer.assertion.claim.jti.include", .boolean, "false",
            "No effect yet. If true, each assertion has an id."),
        Setting(
            "sasl.oauthbearer.assertion.claim.nbf.seconds", .int, "60", in: .between(0, 3600),
            "No effect yet. Time in seconds before its creation from which an assertion is valid."),
        Setting(
            "sasl.oauthbearer.assertion.claim.sub", .string, nil,
            "No effect yet. Subject of assertions."),
        Setting(
            "sasl.oauthbearer.assertion.file", .string, nil,
            "No effect yet. File with an assertion."),
        Setting(
            "sasl.oauthbearer.assertion.private.key.file", .string, nil,
            "No effect yet. File with the private key that signs assertions."),
        Setting(
            "sasl.oauthbearer.assertion.private.key.passphrase", .password, nil,
            "No effect yet. Passphrase of the private key that signs assertions."),
        Setting(
            "sasl.oauthbearer.assertion.template.file", .string, nil,
            "No effect yet. File with more claims of assertions."),
        Setting(
            "sasl.oauthbearer.scope.claim.name", .string, "scope",
            "Name of the claim with the scope of a token."),
        Setting(
            "sasl.oauthbearer.sub.claim.name", .string, "sub",
            "Name of the claim with the subject of a token."),
        Setting(
            BearerConfiguration.groupsClaim, .string, nil,
            "Name of the claim with a user's groups, such as groups or realm_access.roles. ACLs name them as Group:NAME."
        ),
        Setting(
            BearerConfiguration.groupsSeparator, .string, nil,
            "Characters that separate the groups if the claim is one string, such as a comma; the word space means a space. Without it, only ACLs that deny match a part of that string."
        ),
        Setting(
            "sasl.oauthbearer.token.endpoint.url", .string, nil,
            "URL at which brokers request tokens."),
        Setting(
            "sasl.oauthbearer.jwks.endpoint.url", .string, nil,
            "URL of the keys that verify tokens."),
        Setting(
            "sasl.oauthbearer.jwks.endpoint.refresh.ms", .long, "3600000",
            "Interval in milliseconds at which the broker fetches the keys that verify tokens."
        ),
        Setting(
            "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", .long, "100",
            "Time in milliseconds between the first attempts to fetch the keys."),
        Setting(
            "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", .long, "10000",
            "Maximum time in milliseconds between attempts to fetch the keys."),
        Setting(
            "sasl.oauthbearer.clock.skew.seconds", .int, "30",
            "Maximum difference in seconds between the clocks of broker and identity provider."
        ),
        Setting(
            "sasl.oauthbearer.expected.audience", .list, "", in: .distinct,
            "Audiences of valid tokens. A token needs one of them."),
        Setting(
            "sasl.oauthbearer.expected.issuer", .string, nil,
            "Issuer of valid tokens."),
        Setting(
            "sasl.oauthbearer.allow.unverified.audience", .boolean, "false",
            "If true, and no audience is expected, a token may have any audience. Tokens for other services are then valid."
        ),
        Setting(
            "sasl.oauthbearer.allow.unverified.issuer", .boolean, "false",
            "If true, and no issuer is expected, a token may have any issuer that uses the same keys."
        ),
        Setting(
            "delegation.token.secret.key", .password, nil,
            "Secret that signs delegation tokens. All brokers need the same one."),
        Setting(
            "delegation.token.max.lifetime.ms", .long, "604800000", in: .atLeast(1),
            "Maximum lifetime in milliseconds of a delegation token."),
        Setting(
            "delegation.token.expiry.time.ms", .long, "86400000", in: .atLeast(1),
            "Time in milliseconds after which a delegation token expires if it is not renewed."
        ),
        Setting(
            "delegation.token.expiry.check.interval.ms", .long, "3600000", in: .atLeast(1),
            "Interval in milliseconds at which the broker removes expired delegation tokens."
        ),
    ]
}
