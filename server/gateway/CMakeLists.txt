quorate_library(gateway
  SOURCES budgeted_body.cc endless_requests.cc error_response.cc from_json.cc gateway.cc http_call.cc json_reader.cc json_scanner.cc json_text.cc json_values.cc
    json_encoder.cc reflection.cc routes.cc stream_call.cc to_json.cc unary_call.cc
  USES base proto net http budget rpc)
