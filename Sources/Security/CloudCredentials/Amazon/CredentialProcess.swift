import Encoding
import Syscalls

/// A program that prints keys: the `credential_process` of a profile.
///
/// No error repeats its command or its output, which may have secrets.
package struct CredentialProcess: Sendable {
    let command: String
    let profile: String
    var timeoutMs: Int32 = 60_000

    /// Runs the program.
    func credentials() throws(CloudError) -> Credentials {
        let name = "the credential_process of the profile \(profile)"
        let result: (exitCode: Int32, output: [UInt8])
        do throws(Shell.Failure) {
            result = try Shell.run(command, milliseconds: timeoutMs, limit: 64 << 10)
        } catch {
            switch error {
            case .tooSlow: throw .refused("\(name) has not ended within \(timeoutMs) ms")
            case .tooMuchOutput: throw .refused("\(name) prints 64 KiB or more")
            case .notStarted(let problem): throw .unavailable("\(name) cannot start: \(problem)")
            }
        }
        guard result.exitCode == 0 else {
            throw .refused("\(name) has ended with the exit code \(result.exitCode)")
        }
        let json = JSON(reading: result.output)
        guard json?["Version"]?.integer == 1, let credentials = Credentials(json) else {
            throw .refused("\(name) prints no JSON with Version 1, AccessKeyId and SecretAccessKey")
        }
        return credentials
    }
}
