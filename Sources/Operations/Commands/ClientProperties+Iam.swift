import CloudCredentials
import Configuration
import KafkaClient
import Security
import Syscalls

extension ClientProperties {
    /// The mechanism of Amazon's library for Java.
    ///
    /// MSK takes OAUTHBEARER on the same listeners. That is what is sent, because its token suits all brokers, so the
    /// brokers of a mirror need no key.
    static let iamMechanism: String = "AWS_MSK_IAM"

    /// Whether the properties ask for a login at Amazon MSK with IAM, in either way of Amazon's library.
    func usesIam(_ entry: JaasEntry?) -> Bool {
        let mechanism: String? = mechanismName?.uppercased()
        guard mechanism == nil || mechanism == SaslMechanism.oauthBearer.rawValue else {
            return mechanism == Self.iamMechanism
        }
        let classes: [String?] = [
            entry?.module, self["sasl.login.callback.handler.class"],
            self["sasl.client.callback.handler.class"],
        ]
        // Programs that shade the library give its classes another package.
        return classes.contains {
            ["IAMLoginModule", "IAMOAuthBearerLoginCallbackHandler"].contains(
                $0?.split(separator: ".").last.map { trimmed($0) })
        }
    }

    /// Signs a token for each login.
    func iamTokens(_ entry: JaasEntry?, for brokers: String) throws(Failure) -> ClientIdentity.Token
    {
        let signer: MskSigner
        do throws(CloudError) {
            signer = try MskSigner(
                brokers: brokers, options: entry?.options ?? [:],
                agent: "\(Version.software)/\(Version.number)")
        } catch {
            throw Failure("cannot log in with IAM: \(error.reason)")
        }
        return { () throws(TokenError) in
            do throws(CloudError) {
                return try signer.token()
            } catch {
                throw TokenError("there are no keys for IAM: \(error.reason)")
            }
        }
    }
}
