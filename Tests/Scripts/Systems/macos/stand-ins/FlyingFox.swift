// swift-format-ignore-file: AlwaysUseLowerCamelCase
// The declarations of FlyingFox that the explorer uses. The real package needs frameworks that only Apple's SDK has.
import Foundation

public struct Address { public static func inet(ip4: String, port: UInt16) throws -> Address { Address() } }
public enum Logger { case disabled }

public enum BoundAddress: Sendable {
  case ip4(String, port: UInt16)
  case other
}

public actor HTTPServer {
  public init(address: Address, timeout: Double, logger: Logger) {}
  public var listeningAddress: BoundAddress? { nil }
  public func appendRoute(_: String, handler: @Sendable @escaping (HTTPRequest) async throws -> HTTPResponse) {}
  public func run() async throws {}
  public func stop() async {}
  public func waitUntilListening(timeout: Double) async throws {}
}

public struct HTTPHeader: Hashable, Sendable {
  public static let host: HTTPHeader = HTTPHeader("Host")
  public static let contentType: HTTPHeader = HTTPHeader("Content-Type")
  public init(_: String) {}
}

public typealias HTTPHeaders = [HTTPHeader: String]
public enum HTTPMethod: Sendable { case GET, POST }
public enum HTTPStatusCode: Sendable { case ok, forbidden, notFound }

public struct HTTPRequest: Sendable {
  public var method: HTTPMethod
  public var path: String
  public var headers: HTTPHeaders
  public var bodyData: Data { get async throws { Data() } }
}

public struct HTTPResponse: Sendable { public init(statusCode: HTTPStatusCode, headers: HTTPHeaders, body: Data) {} }
