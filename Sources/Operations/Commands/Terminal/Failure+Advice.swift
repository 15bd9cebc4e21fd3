import Encoding
package import KafkaClient
import KafkaProtocol
package import Syscalls
import TLS

extension Failure {
    /// The command has failed, and has already said why.
    package static let reported = Failure("")

    /// Whether the command line has `--json`; it counts also where the rest cannot be parsed.
    package static let areJSON: Bool = Arguments.all().prefix { $0 != "--" }.contains("--json")

    /// The lines on standard error, or one line of JSON.
    package var text: String {
        guard !sentence.isEmpty else { return "" }
        let lines = SuggestedCommands.completed([sentence] + (advice.map { [$0] } ?? []))
        guard !Self.areJSON else {
            let members: [(String, JSON)] = [
                ("error", .string(lines[0])), ("advice", JSON(lines.dropFirst().first)),
                ("exitCode", JSON(exitCode)),
            ]
            return JSON.object(members).text + "\n"
        }
        return "strom: " + lines.map(\.printableLine).joined(separator: "\n       ") + "\n"
    }

    /// The error of a client, with advice.
    package init(_ error: ClientError) {
        self.init(error.message, advice: Self.advice(for: error))
    }

    private static func advice(for error: ClientError) -> String? {
        switch error {
        case .noSuchAddress:
            "Name a broker as HOST:PORT with --bootstrap or STROM_BOOTSTRAP."
        case .notReachable:
            "Start a broker with `strom serve`, or name another one with --bootstrap HOST:PORT."
        case .loginFailed(_, let reason)
        where ["Kerberos", "mechanism GSSAPI", "keytab"].contains(where: { reason.contains($0) }):
            "In the file of --command-config, sasl.kerberos.keytab, sasl.kerberos.principal and "
                + "sasl.kerberos.service.name say how to log in. KRB5_TRACE=/dev/stderr shows each step."
        case .loginFailed(_, let reason) where reason.contains("keys for IAM"):
            "Check the credentials for AWS, and the options of sasl.jaas.config in the file of --command-config."
        // This is how Amazon MSK words it.
        case .loginFailed(_, let reason) where reason.contains("]: Access denied"):
            "Check that the credentials for AWS are valid, and that their policy allows "
                + "kafka-cluster:Connect on this cluster."
        case .loginFailed:
            "In the file of --command-config, security.protocol, sasl.mechanism, sasl.username and "
                + "sasl.password say how to log in."
        case .loginRequired(_, _, let usesTLS):
            "--command-config FILE needs security.protocol=\(usesTLS ? "SASL_SSL" : "SASL_PLAINTEXT"), "
                + "sasl.mechanism, and for a password sasl.username and sasl.password."
        case .notABroker: "Name a broker with --bootstrap HOST:PORT."
        case .notSecure(_, _, let cause): cause.map(advice(about:))
        case .connectionLost, .timedOut:
            "Check the broker's log. --timeout SECONDS waits longer."
        case .malformedAnswer:
            "Check that the address is a Kafka broker's. If it uses TLS, --command-config FILE needs "
                + "security.protocol=SSL."
        case .notSupported:
            "`strom cluster api-versions` shows what the broker supports."
        case .noSuchTopic(let name):
            "`strom topic list` shows all topics; `\(commandLine("topic create", name))` creates it."
        case .noSuchGroup:
            "`strom group list` shows all groups. A group is created by its first member."
        case .noSuchTransaction:
            "`strom txn list` shows all transactional IDs."
        case .noLeader(let topic, _):
            "`\(commandLine("topic describe", topic))` shows where its replicas are."
        case .damagedBatch(let topic, let partition, _, let next):
            "Continue after it: `\(commandLine("consume", topic, options: " --partition \(partition) --from \(next)"))`."
        case .refused(.invalidTopicException, _, let message?)
        where message.contains("already exists"):
            "A producer may have created that topic. Stop it, save the topic's records, and delete the topic. Or choose another name."
        case .refused(let code, _, _), .refusedRecord(let code, _, _, _):
            advice(for: code)
        }
    }

    private static func advice(about cause: TLSFailure.Advice) -> String {
        switch cause {
        case .trust:
            "Name the authority's certificate with ssl.truststore.location in the file of --command-config."
        case .host: "Connect by a name in the certificate, or issue a certificate for this name."
        case .identify:
            "Name a certificate and its key with ssl.keystore.location in the file of --command-config."
        case .plain:
            "Check the port, and security.protocol in the file of --command-config: SSL or SASL_SSL "
                + "with TLS, PLAINTEXT or SASL_PLAINTEXT without."
        }
    }

    private static func advice(for code: ErrorCode) -> String? {
        switch code {
        case .topicAlreadyExists:
            "`strom topic describe` shows it; `strom topic alter` changes it."
        case .unknownTopicOrPartition: "`strom topic create` creates a topic."
        case .invalidTopicException:
            "A name has 1 to 249 letters of a-z, A-Z, 0-9, '.', '_' and '-'."
        case .invalidConfig:
            "`strom help config describe` tells how to list the settings with their values."
        case .invalidReplicationFactor: "`strom cluster info` shows how many brokers there are."
        case .messageTooLarge:
            "The topic's setting max.message.bytes allows larger batches: "
                + "`strom config set --topic NAME max.message.bytes=BYTES`."
        case .offsetOutOfRange:
            "`strom topic describe` shows the first and the last offset of each partition."
        case .nonEmptyGroup, .groupSubscribedToTopic, .unknownMemberId:
            "Stop its consumers first; `strom group describe` shows where they run."
        case .notEnoughReplicas, .notEnoughReplicasAfterAppend:
            "`strom topic describe` shows which replicas are in sync."
        case .topicAuthorizationFailed, .groupAuthorizationFailed, .clusterAuthorizationFailed,
            .transactionalIdAuthorizationFailed:
            "The user may not do this. An administrator can allow it; `strom help acl add` says how."
        case .throttlingQuotaExceeded:
            "`strom quota list` shows the quotas. --timeout SECONDS waits longer."
        case .securityDisabled:
            "Set authorizer.class.name on all nodes, and restart them."
        case .inconsistentGroupProtocol:
            "Its members use another assignor than range."
        case _ where code.isRetriable || code == .unknownServerError:
            "`strom cluster status` shows what is wrong with the cluster."
        default: nil
        }
    }
}
