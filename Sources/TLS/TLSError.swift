import COpenSSL
package import Configuration
import Syscalls

/// Why certificates or settings of TLS cannot be used.
package struct TLSError: Error, Equatable, Sendable {
    /// The setting that the error is about.
    package let setting: String?
    /// Without a full stop.
    package let sentence: String
    package let advice: String?

    package init(_ setting: String?, _ sentence: String, advice: String? = nil) {
        self.setting = setting
        self.sentence = sentence
        self.advice = advice
    }

    init(_ flaw: tls_flaw, in source: TLSConfiguration.Source, hasPassword: Bool) {
        let name = source.name
        switch flaw {
        case TLS_JAVA_FORMAT:
            self.init(
                source.setting, "\(name) is a key store in Java's own format (JKS)",
                advice: "Convert it: keytool -importkeystore -srckeystore \(source.path) "
                    + "-destkeystore \(source.path).p12 -deststoretype PKCS12")
        case TLS_NO_KEY:
            self.init(source.setting, "\(name) has no private key")
        case TLS_NO_CERTIFICATE:
            self.init(source.setting, "\(name) has no certificate")
        case TLS_WRONG_PASSWORD:
            self.init(
                source.setting,
                hasPassword
                    ? "the password of \(name) is wrong"
                    : "\(name) is encrypted and needs a password")
        case TLS_OTHER_KEY:
            self.init(source.setting, "no certificate belongs to the private key in \(name)")
        case TLS_REFUSED:
            let reason = unsafe String(cString: tls_reason())
            self.init(source.setting, "OpenSSL cannot use \(name): \(reason)")
        default:
            self.init(source.setting, "\(name) is neither PEM nor PKCS#12")
        }
    }
}

extension TLSConfiguration.Source {
    /// The file's path, or what stands for it in a sentence.
    fileprivate var name: String {
        if case .file(let path) = content { path } else { "the value of \(setting)" }
    }

    fileprivate var path: String {
        if case .file(let path) = content { path } else { "FILE" }
    }

    /// Reads the file, or returns the text.
    package func bytes() throws(TLSError) -> [UInt8] {
        switch content {
        case .bytes(let bytes): return bytes
        case .text(let text): return Array(PEMText.withLines(text).utf8)
        case .file(let path):
            do {
                return try FileSystem.contents(of: path)
            } catch {
                throw TLSError(setting, "cannot read \(path): \(error)")
            }
        }
    }
}
